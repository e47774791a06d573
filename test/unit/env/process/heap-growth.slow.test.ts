import { pathToFileURL } from 'node:url'
import { t } from '#tap'
import { run } from '../../../support/run.ts'

const PROGRAM = `
  import { cachedDataVersionTag } from 'node:v8'
  import { withFewerCollections } from '${pathToFileURL('src/env/process/heap-growth.ts')}'
  const before = cachedDataVersionTag()
  const during = await withFewerCollections(async () => cachedDataVersionTag())
  await withFewerCollections(() => Promise.reject(new Error())).catch(() => {})
  console.log(during !== before, cachedDataVersionTag() === before)`

t.test('V8 accepts the flag, and has its default flags afterwards', async (t) => {
  const result = await run(process.execPath, ['--input-type=module', '--eval', PROGRAM])
  t.match(result, { stdout: 'true true\n', stderr: /^$/ })
})
