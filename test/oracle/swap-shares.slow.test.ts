// @tools latest-kafka kafka
// @weight 2
// @timeout 900

import { t } from '#tap'
import {
  missingForApacheKafka,
  RELEASES,
  useApacheKafka,
} from '../support/apache-kafka/apache-kafka.ts'
import { Directory } from './swap/brokers.ts'
import { Shares } from './swap/shares.ts'

const missing = missingForApacheKafka()

/** The first broker formats the directory: the latest release with `share.version` 2, samsa with 1. */
const RUNS = {
  [RELEASES.latest]: [
    ['Apache Kafka', 'killed'],
    ['samsa', 'killed'],
    ['Apache Kafka', 'stopped'],
    ['samsa', 'stopped'],
  ],
  [RELEASES.previous]: [
    ['samsa', 'stopped'],
    ['Apache Kafka', 'killed'],
    ['samsa', 'stopped'],
  ],
} as const

for (const [release, runs] of Object.entries(RUNS)) {
  t.test(
    `a share group resumes as samsa and Apache Kafka ${release} alternate`,
    { skip: missing && `needs ${missing}` },
    async (t) => {
      useApacheKafka(t, release)
      const directory = await Directory.create(t, false)
      const shares = new Shares()
      for (const [kind, exit] of runs) {
        const broker = await directory.start(kind)
        const problems: string[] = []
        await directory.withSession((session) =>
          shares.round(session, (problem) => problems.push(problem)),
        )
        t.strictSame(problems, [], kind)
        await broker.stop(exit)
      }
    },
  )
}
