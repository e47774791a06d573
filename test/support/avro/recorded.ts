import { readFileSync } from 'node:fs'
import type { Verdict } from './apache-avro.ts'
import type { Pair } from './schemas.ts'

export interface Recorded {
  readonly pair: Pair
  readonly verdict: Verdict
}

export const RECORDED = 'test/golden/avro.jsonl'

/** Reads the recorded schema pairs and Apache Avro's results. */
export const readRecorded = (): Recorded[] =>
  readFileSync(RECORDED, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))
