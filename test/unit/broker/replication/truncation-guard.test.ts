import { t } from '#tap'
import type { Partition } from '../../../../src/broker/partition.ts'
import type { ElectionHistory } from '../../../../src/broker/replication/election-history.ts'
import { TruncationGuard } from '../../../../src/broker/replication/truncation-guard.ts'
import { silentLogger } from '../../../../src/env/logger.ts'

/** Truncates a committed log whose offset N has the epoch N, and returns the steps and the report. */
async function truncate(compact: boolean, firstTrustedEpoch: number) {
  let message = ''
  const steps: string[] = []
  const log = {
    config: { compact },
    logStartOffset: 0,
    highWatermark: 4,
    nextOffset: 4,
    epochForOffset: (offset: number) => offset,
    copyToStrayLog: (offset: number, onCopied: (path: string, bytes: number) => void) => {
      steps.push(`copy from ${offset}`)
      onCopied('copy', 150)
    },
    truncateTo: (offset: number) => steps.push(`truncate to ${offset}`),
  }
  const partition = {
    log,
    leaderEpoch: 5,
    image: { leaderEpoch: 5 },
    settings: {},
    truncateLog: async (change: (target: typeof log) => void) => change(log),
  }
  const elections = { firstTrustedEpoch: () => firstTrustedEpoch } as unknown as ElectionHistory
  const error = (_: object, text: string) => {
    message = text
  }
  const guard = new TruncationGuard({
    elections,
    logger: { ...silentLogger, error },
    isInMemory: false,
  })
  await guard.truncateTo(partition as unknown as Partition, 2)
  return { steps, message }
}

t.test('committed records are copied for any leader and cleanup policy', async (t) => {
  for (const compact of [true, false]) {
    for (const firstTrustedEpoch of [0, 3, 4]) {
      const { steps } = await truncate(compact, firstTrustedEpoch)
      t.strictSame(steps, ['copy from 2', 'truncate to 2'])
    }
  }
})

t.test('the report gives the size, the remedies, and compaction as a possible cause', async (t) => {
  for (const compact of [true, false]) {
    const { message } = await truncate(compact, 0)
    t.match(message, /stray log of 150 bytes.*delete its directory.*samsa decode --export copy /)
    t.equal(/compaction/i.test(message), compact)
  }
})
