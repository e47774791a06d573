// Records Apache Avro's results for tests without Java: node test/compat/avro/record.ts
import { writeFileSync } from 'node:fs'
import { runApacheAvro } from '../../support/avro/apache-avro.ts'
import { RECORDED } from '../../support/avro/recorded.ts'
import { generatePairs } from '../../support/avro/schemas.ts'

const COUNT = 400
const MAX_LENGTH = 1500

const pairs = generatePairs(7, 1000)
  .filter((pair) => JSON.stringify(pair).length < MAX_LENGTH)
  .slice(0, COUNT)
const verdicts = await runApacheAvro(pairs)
const lines = pairs.map((pair, index) => JSON.stringify({ pair, verdict: verdicts[index] }))
writeFileSync(RECORDED, `${lines.join('\n')}\n`)
