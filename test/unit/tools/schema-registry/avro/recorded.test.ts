import { t } from '#tap'
import { verdictOf } from '../../../../support/avro/apache-avro.ts'
import { readRecorded } from '../../../../support/avro/recorded.ts'

t.test('schemas are printed and compared as recorded from Apache Avro', async (t) => {
  for (const { pair, verdict } of readRecorded()) {
    t.strictSame(verdictOf(pair), verdict, JSON.stringify(pair))
  }
})
