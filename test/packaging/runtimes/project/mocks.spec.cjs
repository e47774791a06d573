// Each test loads samsa again, with an empty compile cache.
const fs = require('node:fs')

jest.setTimeout(60_000)

beforeEach(() => {
  process.env.XDG_CACHE_HOME = fs.mkdtempSync('cache-')
})

afterEach(() => {
  jest.dontMock('node:crypto').dontMock('node:fs').restoreAllMocks().resetModules()
})

const startAndClose = async ({ startBroker }) => (await startBroker()).close()

test('a spy that is installed after the import sees no write', async () => {
  const samsa = require('samsa')
  const write = jest.spyOn(fs, 'writeFileSync')
  await startAndClose(samsa)
  expect(write.mock.calls.length).toBe(0)
})

test('a mock of fs sees no write', async () => {
  const write = jest.fn()
  jest.doMock('node:fs', () => ({ ...fs, writeFileSync: write }))
  await startAndClose(require('samsa'))
  expect(write.mock.calls.length).toBe(0)
})

test('a mock of crypto can omit functions', async () => {
  jest.doMock('node:crypto', () => ({ randomUUID: () => 'fixed' }))
  await startAndClose(require('samsa'))
})
