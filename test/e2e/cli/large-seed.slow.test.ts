import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

t.test('a YAML seed that would exhaust the heap is rejected with advice', async (t) => {
  const directory = temporaryDirectory(t)
  const records = '      - { key: a, value: { id: 1, total: 12.5 } }\n'.repeat(100_000)
  writeFileSync(join(directory, 'seed.yaml'), `topics:\n  t:\n    records:\n${records}`)
  const args = ['--memory', '--port', '0', '--seed', 'seed.yaml']
  const broker = new Samsa(t, directory, args, {}, [process.execPath, '--max-old-space-size=256'])
  await t.rejects(broker.ready(), { message: /Move the records to a JSONL file/ })
})
