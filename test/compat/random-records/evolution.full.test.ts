// @tools python-codecs
// @timeout 600

// Records of random Avro schemas are read with randomly edited schemas, by samsa and by fastavro.
import { t } from '#tap'
import { inlineExecutor } from '../../../src/env/threads/executor.ts'
import { Formats } from '../../../src/tools/schema-registry/formats.ts'
import { fileWriter } from '../../support/schema-registry/schema-commands.ts'
import { runScript, SEEDS } from './reference.ts'

interface Pair {
  seed: number
  writer: string
  reader: string
  records: string[]
}

t.test('values agree with fastavro, and each verdict with the values', async (t) => {
  const formats = new Formats(inlineExecutor)
  const results: { seed: number; shown: (string | null)[] }[] = []
  const verdicts = new Set<boolean>()
  for (const pair of await runScript<Pair>('evolution.py', 'generate', ...SEEDS)) {
    const [reader, writer] = [pair.reader, pair.writer].map((schema) => ({
      schema,
      references: [],
    }))
    const data = pair.records.map((hex) => Buffer.from(hex, 'hex'))
    const texts = await formats.decode('AVRO', writer!, data, {
      reader: { type: 'AVRO', source: reader! },
    })
    const shown = texts.map((each) => ('json' in each ? each.json : null))
    results.push({ seed: pair.seed, shown })
    const findings = await formats.explain('AVRO', {
      reader: reader!,
      writer: writer!,
      isReaderNew: true,
    })
    // A rounded number is read without an error. `schema-changes.full.test.ts` compares the values.
    const canRead = findings.every(({ fails, cause }) => !fails || /rounds large/.test(cause))
    verdicts.add(canRead)
    t.equal(!shown.includes(null), canRead, `seed ${pair.seed}`, { findings })
  }
  t.equal(verdicts.size, 2, 'both verdicts occur')
  t.strictSame(
    await runScript('evolution.py', 'verify', fileWriter(t)('results.json', results)),
    [],
  )
})
