// biome-ignore lint/style/noDefaultExport: Vitest requires it.
export default { test: { include: ['*.vitest.mjs'], setupFiles: ['./setup.mjs'] } }
