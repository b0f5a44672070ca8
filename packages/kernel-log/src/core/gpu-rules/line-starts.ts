/** A PCI address, as a group. */
export const bus = "([0-9a-f]{4,8}:[0-9a-f]{2}:[0-9a-f]{2}\\.[0-7])";

/** NVIDIA's driver. The open modules before 545 have no colon before the name of a function. */
export const nvrm = "^NVRM:? ";

/** AMD's driver, with the GPU as a group. */
export const amd = `^amdgpu ${bus}: `;

/** Lines of AMD's driver that do not say which GPU they mean. */
export const amdUnnamed = "^(?:amdgpu: |\\[drm:[^\\]]*\\[amdgpu\\]\\] )";
