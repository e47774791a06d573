import { t } from '#tap'
import { fitsClientBundle } from '../../../src/tools/cli/client-bundle.ts'
import { samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

t.test('only commands without a broker use the client bundle', async (t) => {
  const fits = (line: string) => fitsClientBundle(line.split(' '))
  for (const line of ['topics', 'group list', 'produce t', 'completion line samsa']) {
    t.ok(fits(line), line)
  }
  for (const line of ['', 'start', '--memory', 'topics.properties', 'tool', 'lab', 'explore']) {
    t.notOk(fits(line), line)
  }
})

t.test('completion lists the values that only the full bundle has', async (t) => {
  const directory = temporaryDirectory(t)
  const complete = async (...words: string[]) => {
    const args = ['completion', 'line', ['samsa', ...words].join(' ')]
    return (await samsa(t, directory, ...args)).stdout
  }
  t.match(await complete('tool', 'kafka-top'), /^kafka-topics$/m)
  t.match(await complete('lab', 'comp'), /^compaction$/m)
})
