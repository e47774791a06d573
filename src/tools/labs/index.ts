import { acks } from './experiments/acks.js'
import { assignors } from './experiments/assignors.js'
import { basics } from './experiments/basics.js'
import { batching } from './experiments/batching.js'
import { buffer } from './experiments/buffer.js'
import { closestReplica } from './experiments/closest-replica.js'
import { compactTypes } from './experiments/compact-types.js'
import { compaction } from './experiments/compaction.js'
import { delivery } from './experiments/delivery.js'
import { durability } from './experiments/durability.js'
import { elections } from './experiments/elections.js'
import { frames } from './experiments/frames.js'
import { growth } from './experiments/growth.js'
import { heartbeats } from './experiments/heartbeats.js'
import { keys } from './experiments/keys.js'
import { lag } from './experiments/lag.js'
import { longPolling } from './experiments/long-polling.js'
import { minInsync } from './experiments/min-insync.js'
import { mirroring } from './experiments/mirroring.js'
import { myths } from './experiments/myths.js'
import { noKey } from './experiments/no-key.js'
import { offsets } from './experiments/offsets.js'
import { order } from './experiments/order.js'
import { rebalance } from './experiments/rebalance.js'
import { recordBatch } from './experiments/record-batch.js'
import { replication } from './experiments/replication.js'
import { retention } from './experiments/retention.js'
import { retries } from './experiments/retries.js'
import { serialization } from './experiments/serialization.js'
import { transactions } from './experiments/transactions.js'
import { versions } from './experiments/versions.js'
import type { Chapter, Lab } from './lab.js'
import { PAGE_CACHE, THROUGHPUT } from './terminal-labs.js'

/** The course, in reading order. */
export const chapters: readonly Chapter[] = [
  { title: 'First steps', labs: [basics, serialization] },
  { title: 'Producers', labs: [keys, order, noKey, buffer, batching] },
  { title: 'Consumers', labs: [longPolling, offsets, lag, assignors, rebalance, heartbeats] },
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
