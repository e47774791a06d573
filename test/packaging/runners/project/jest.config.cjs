module.exports = {
  testMatch: ['**/*.jest.cjs'],
  transform: {},
  watchman: false,
  setupFiles: ['./setup.cjs'],
}
