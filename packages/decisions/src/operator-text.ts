// core: pure
import { z } from "zod";

const oneLine = /^\P{Cc}*$/u;
const notOneLine = "must be a single line without control characters";

export const reasonSchema = z.string().max(200, "longer than 200 characters").regex(oneLine, notOneLine);

export const operatorSchema = z.string().max(60, "longer than 60 characters").regex(oneLine, notOneLine);
