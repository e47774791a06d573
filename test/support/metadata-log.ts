import type { Disk } from '../../src/env/disk/disk.ts'
import { silentLogger } from '../../src/env/logger.ts'
import type { Random } from '../../src/env/random.ts'
import { inlineExecutor } from '../../src/env/threads/executor.ts'
import type { Clock } from '../../src/env/time/clock.ts'
import { runToCompletion } from '../../src/env/time/scheduler.ts'
import { METADATA_TOPIC } from '../../src/protocol/metadata-topic.ts'
import { METADATA_DIRECTORY, metadataLogConfig } from '../../src/raft/quorum.ts'
import type { Log } from '../../src/storage/log/log.ts'
import { emptyLog } from '../../src/storage/log/log-files.ts'
import { loadLog } from '../../src/storage/log/log-loader.ts'
import { PartitionLog } from '../../src/storage/log/partition-log.ts'
import { IndexCache } from '../../src/storage/segment/segment-indexes.ts'
import { BufferPool } from '../../src/util/buffer-pool.ts'

export interface MetadataLogOptions {
  readonly disk: Disk
  readonly clock: Clock
  readonly random: Random
  /** An absolute path. */
  readonly logDirectory: string
  readonly segmentBytes?: number
}

/** Opens a metadata log with full recovery, as after a crash. */
export function openMetadataLog(options: MetadataLogOptions): Log {
  const { disk, clock, random, logDirectory, segmentBytes = 1024 ** 3 } = options
  const directory = `${logDirectory}/${METADATA_DIRECTORY}`
  const context = {
    disk,
    atTurnEnd: (task: () => void) => disk.atTurnEnd(task),
    clock,
    random,
    logger: silentLogger,
    buffers: new BufferPool(),
    indexes: new IndexCache(),
    executor: inlineExecutor,
    producerStateConfig: () => ({ expirationMs: 24 * 3600 * 1000, verifiesTransactions: true }),
    checkpoint: () => Promise.resolve(),
    isCheckpointed: () => false,
    onFailure: () => {},
  }
  const config = metadataLogConfig({ segmentBytes, segmentMs: 7 * 24 * 3600 * 1000 })
  const hasFiles = (disk.list(directory) ?? []).some(({ name }) => name.endsWith('.log'))
  const loaded = hasFiles
    ? runToCompletion(
        loadLog({
          context,
          directory,
          config,
          logStartOffset: 0,
          recoveryPoint: 0,
          hadCleanShutdown: false,
        }),
      )
    : emptyLog(context, directory)
  const identity = { topic: METADATA_TOPIC, partition: 0, topicId: undefined }
  return new PartitionLog({ context, logDirectory, directory, config, ...identity }, loaded)
}
