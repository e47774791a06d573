import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { run } from '../../support/run.ts'
import { MAIN } from '../../support/samsa-command.ts'

const COUNT = 100

t.test('a result can be larger than the heap', async (t) => {
  await using broker = await startBroker({ profile: 'fast' })
  const topic = await broker.createTopic('t')
  for (let i = 0; i < COUNT; i++) await topic.produce('a'.repeat(900_000))
  const samsa = (line: string) =>
    run(process.execPath, ['--max-old-space-size=64', MAIN, ...line.split(' ')], {
      env: { SAMSA_BOOTSTRAP: broker.bootstrapServers },
    })
  const offsets = Array.from({ length: COUNT }, (_, offset) => `${offset},`)
  t.match(await samsa(`consume t --last ${COUNT} --format %o,`), {
    code: 0,
    stdout: offsets.join(''),
    stderr: '',
  })
  for (const [line, offset] of [
    ['records t --json', /(?<="offset":)\d+/g],
    ['records t', /(?<=^0 +)\d+/gm],
  ] as const) {
    const { code, stdout, stderr } = await samsa(line)
    t.strictSame([code, stderr, `${stdout.match(offset)},`], [0, '', offsets.join('')], line)
  }
})
