import { readFileSync } from 'node:fs'

/** Inputs with Apache Kafka's results, one per line. */
export const RECORDED_TOPOLOGIES = 'test/golden/streams-topologies.jsonl'
export const RECORDED_GROUPS = 'test/golden/streams-groups.jsonl'

export interface Recorded<Input> {
  readonly question: Input
  readonly answer: unknown
}

export const readRecorded = <Input>(file: string): Recorded<Input>[] =>
  readFileSync(file, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))
