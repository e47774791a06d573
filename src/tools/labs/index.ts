import { acks } from './experiments/acks.ts'
import { assignors } from './experiments/assignors.ts'
import { basics } from './experiments/basics.ts'
import { batching } from './experiments/batching.ts'
import { buffer } from './experiments/buffer.ts'
import { closestReplica } from './experiments/closest-replica.ts'
import { compactTypes } from './experiments/compact-types.ts'
import { compaction } from './experiments/compaction.ts'
import { delivery } from './experiments/delivery.ts'
import { durability } from './experiments/durability.ts'
import { elections } from './experiments/elections.ts'
import { frames } from './experiments/frames.ts'
import { growth } from './experiments/growth.ts'
import { heartbeats } from './experiments/heartbeats.ts'
import { keys } from './experiments/keys.ts'
import { lag } from './experiments/lag.ts'
import { longPolling } from './experiments/long-polling.ts'
import { minInsync } from './experiments/min-insync.ts'
import { mirroring } from './experiments/mirroring.ts'
import { myths } from './experiments/myths.ts'
import { noKey } from './experiments/no-key.ts'
import { offsets } from './experiments/offsets.ts'
import { order } from './experiments/order.ts'
import { rebalance } from './experiments/rebalance.ts'
import { recordBatch } from './experiments/record-batch.ts'
import { replication } from './experiments/replication.ts'
import { retention } from './experiments/retention.ts'
import { retries } from './experiments/retries.ts'
import { serialization } from './experiments/serialization.ts'
import { shareGroups } from './experiments/share-groups.ts'
import { transactions } from './experiments/transactions.ts'
import { versions } from './experiments/versions.ts'
import type { Chapter, Lab } from './lab.ts'
import { PAGE_CACHE, THROUGHPUT } from './terminal-labs.ts'

/** The course, in reading order. */
export const chapters: readonly Chapter[] = [
  { title: 'First steps', labs: [basics, serialization] },
  { title: 'Producers', labs: [keys, order, noKey, buffer, batching] },
  {
    title: 'Consumers',
    labs: [longPolling, offsets, lag, assignors, rebalance, heartbeats, shareGroups],
  },
  { title: 'Replication', labs: [replication, acks, minInsync, durability, THROUGHPUT] },
  { title: 'Delivery', labs: [retries, delivery, transactions] },
  { title: 'Storage', labs: [retention, compaction, PAGE_CACHE] },
  { title: 'Clusters', labs: [elections, growth, closestReplica, mirroring] },
  { title: 'The wire format', labs: [frames, versions, compactTypes, recordBatch] },
  { title: 'Review', labs: [myths] },
]

/** The labs that run both in a browser and in a terminal, in reading order. */
export const labs: readonly Lab[] = chapters.flatMap((chapter) =>
  chapter.labs.filter((lab) => 'steps' in lab),
)
