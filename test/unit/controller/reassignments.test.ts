import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { decodeRecord, encodeRecord, type NewRecord } from '../../../src/metadata/record.ts'
import { Cluster } from './cluster.ts'

/** See `test/golden/GoldenDecisions.java`. */
interface GoldenDecision {
  readonly before: readonly NewRecord[]
  readonly request: object
  readonly response: object
  readonly after: readonly NewRecord[]
}

const normalize = (records: readonly NewRecord[]) =>
  records.map((record) => ({ version: record.version, ...decodeRecord(encodeRecord(record)) }))

t.test('reassignments match Apache Kafka', async (t) => {
  const text = readFileSync(join(process.cwd(), 'test/golden/decisions.jsonl'), 'utf8')
  const [brokers, ...lines] = text.trimEnd().split('\n')
  const cluster = new Cluster()
  cluster.apply(JSON.parse(brokers!).before)
  for (const line of lines) {
    const { before, request, response, after }: GoldenDecision = JSON.parse(line)
    cluster.apply(before)
    const result = cluster.request('AlterPartitionReassignments', request)
    const name = JSON.stringify(request)
    t.strictSame({ throttleTimeMs: 0, ...result.response }, response, name)
    t.strictSame(normalize(result.records), normalize(after), `${name}: records`)
  }
})
