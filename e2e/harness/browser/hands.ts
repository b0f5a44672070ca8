import type { Locator, Page } from "playwright-core";

/** One way to work a page. It throws where a person could not do the same. */
export interface Hands {
  press(target: Locator): Promise<void>;
  /** Replaces what the field holds. */
  write(field: Locator, text: string): Promise<void>;
  /** Of a group of radio buttons. */
  choose(choice: Locator): Promise<void>;
}

const mostKeys = 60;
const leastPixels = 44;

const hasFocus = (target: Locator): Promise<boolean> =>
  target.evaluate((element) => element.matches(":focus-visible"));

/** Tab, Enter, the arrows and letters. */
export function keyboard(page: Page): Hands {
  const reach = async (target: Locator, key = "Tab"): Promise<void> => {
    for (let pressed = 0; !(await hasFocus(target)); pressed += 1) {
      if (pressed === mostKeys) throw new Error(`${key} does not lead to ${target}`);
      await page.keyboard.press(key);
    }
  };
  return {
    press: async (target) => {
      await reach(target);
      await page.keyboard.press("Enter");
    },
    write: async (field, text) => {
      await reach(field);
      await page.keyboard.press("Control+a");
      await page.keyboard.type(text);
    },
    choose: async (choice) => {
      await reach(page.getByRole("radio", { checked: true }));
      await reach(choice, "ArrowRight");
    },
  };
}

/** Taps on what is large enough, and needs no scrolling to the side. */
export function thumb(page: Page): Hands {
  const press = async (target: Locator): Promise<void> => {
    const { x = 0, width = 0, height = 0 } = (await target.boundingBox()) ?? {};
    const isOnScreen = x >= 0 && x + width <= (page.viewportSize()?.width ?? 0);
    if (!isOnScreen || Math.min(width, height) < leastPixels)
      throw new Error(`a thumb misses ${target}: ${width} × ${height} at ${x}`);
    await target.tap();
  };
  return {
    press,
    choose: press,
    write: async (field, text) => {
      await press(field);
      await field.fill(text);
    },
  };
}
