import { bool, double, int, LONG_MAX, long, string } from '../config-def.ts'
import { atLeast, between, nonEmptyString } from '../validators.ts'

/** Tiered storage (KIP-405). */
export const remoteStorageConfigs = {
  'follower.fetch.last.tiered.offset.enable': bool(false, 'MEDIUM', {
    description: 'Whether a new follower starts after the last offset in remote storage.',
    update: 'cluster-wide',
    ignored: true,
  }),
  'log.local.retention.bytes': long(-2, 'MEDIUM', {
    validator: atLeast(-2),
    update: 'cluster-wide',
    ignored: true,
  }),
  'log.local.retention.ms': long(-2, 'MEDIUM', {
    validator: atLeast(-2),
    update: 'cluster-wide',
    ignored: true,
  }),
  'log.remote.copy.lag.bytes': long(-1, 'MEDIUM', {
    description:
      'Bytes that must follow a segment before it is copied to remote storage; -1 uses the local retention size.',
    validator: atLeast(-1),
    update: 'cluster-wide',
    ignored: true,
  }),
  'log.remote.copy.lag.ms': long(0, 'MEDIUM', {
    description:
      'Age in ms at which a segment is copied to remote storage; -1 uses the local retention time.',
    validator: atLeast(-1),
    update: 'cluster-wide',
    ignored: true,
  }),
  'remote.fetch.max.wait.ms': int(500, 'MEDIUM', {
    description: 'Maximum time in ms that a fetch waits for remote storage.',
    validator: atLeast(1),
    update: 'cluster-wide',
    ignored: true,
  }),
  'remote.list.offsets.request.timeout.ms': long(30_000, 'MEDIUM', {
    description: 'Maximum time in ms that ListOffsets waits for remote storage.',
    validator: atLeast(1),
    update: 'cluster-wide',
    ignored: true,
  }),
  'remote.log.index.file.cache.total.size.bytes': long(1_073_741_824, 'LOW', {
    description: 'Size in bytes of the local cache of remote index files.',
    validator: atLeast(1),
    update: 'cluster-wide',
    ignored: true,
  }),
  'remote.log.index.file.cache.ttl.ms': long(900_000, 'LOW', {
    description: 'Time in ms that a remote index file stays cached.',
    validator: atLeast(-1),
    internal: true,
    ignored: true,
  }),
  'remote.log.manager.copier.thread.pool.size': int(10, 'MEDIUM', {
    description: 'Number of threads that copy segments to remote storage.',
    validator: atLeast(1),
    update: 'cluster-wide',
    ignored: true,
  }),
  'remote.log.manager.copy.max.bytes.per.second': long(LONG_MAX, 'MEDIUM', {
    description: 'Maximum rate of copying to remote storage.',
    validator: atLeast(1),
    update: 'cluster-wide',
    ignored: true,
  }),
  'remote.log.manager.copy.quota.window.num': int(11, 'MEDIUM', {
    description: 'Number of samples for the remote copy quota.',
    validator: atLeast(1),
    ignored: true,
  }),
  'remote.log.manager.copy.quota.window.size.seconds': int(1, 'MEDIUM', {
    description: 'Sample length in seconds for the remote copy quota.',
    validator: atLeast(1),
    ignored: true,
  }),
  'remote.log.manager.expiration.thread.pool.size': int(10, 'MEDIUM', {
    description: 'Number of threads that delete expired remote segments.',
    validator: atLeast(1),
    update: 'cluster-wide',
    ignored: true,
  }),
  'remote.log.manager.fetch.max.bytes.per.second': long(LONG_MAX, 'MEDIUM', {
    description: 'Maximum rate of reading from remote storage.',
    validator: atLeast(1),
    update: 'cluster-wide',
    ignored: true,
  }),
  'remote.log.manager.fetch.quota.window.num': int(11, 'MEDIUM', {
    description: 'Number of samples for the remote fetch quota.',
    validator: atLeast(1),
    ignored: true,
  }),
  'remote.log.manager.fetch.quota.window.size.seconds': int(1, 'MEDIUM', {
    description: 'Sample length in seconds for the remote fetch quota.',
    validator: atLeast(1),
    ignored: true,
  }),
  'remote.log.manager.follower.thread.pool.size': int(2, 'MEDIUM', {
    description: 'Number of threads that track remote offsets for followers.',
    validator: atLeast(1),
    update: 'cluster-wide',
    ignored: true,
  }),
  'remote.log.manager.task.interval.ms': long(30_000, 'LOW', {
    description: 'Interval in ms between checks for segments to copy.',
    validator: atLeast(1),
    ignored: true,
  }),
  'remote.log.manager.task.retry.backoff.max.ms': long(30_000, 'LOW', {
    description: 'Maximum delay in ms before retrying a remote storage task.',
    validator: atLeast(1),
    internal: true,
    ignored: true,
  }),
  'remote.log.manager.task.retry.backoff.ms': long(500, 'LOW', {
    description: 'Initial delay in ms before retrying a remote storage task.',
    validator: atLeast(1),
    internal: true,
    ignored: true,
  }),
  'remote.log.manager.task.retry.jitter': double(0.2, 'LOW', {
    description: 'Random fraction of the retry delay for remote storage tasks.',
    validator: between(0, 0.5),
    internal: true,
    ignored: true,
  }),
  'remote.log.manager.thread.pool.size': int(2, 'MEDIUM', {
    description: 'Number of threads for remote storage tasks.',
    validator: atLeast(1),
    ignored: true,
  }),
  'remote.log.metadata.custom.metadata.max.bytes': int(128, 'LOW', {
    description: 'Maximum size in bytes of the custom metadata of a remote segment.',
    validator: atLeast(0),
    ignored: true,
  }),
  'remote.log.metadata.manager.class.name': string(
    'org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager',
    'MEDIUM',
    {
      description: 'Java class of the remote log metadata manager.',
      validator: nonEmptyString,
      ignored: true,
    },
  ),
  'remote.log.metadata.manager.class.path': string(null, 'MEDIUM', {
    description: 'Class path of the remote log metadata manager.',
    ignored: true,
  }),
  'remote.log.metadata.manager.impl.prefix': string('rlmm.config.', 'MEDIUM', {
    description: 'Prefix of the settings for the remote log metadata manager.',
    validator: nonEmptyString,
    ignored: true,
  }),
  'remote.log.metadata.manager.listener.name': string(null, 'MEDIUM', {
    description: 'The broker listener that the remote log metadata manager connects to.',
    validator: nonEmptyString,
    ignored: true,
  }),
  'remote.log.reader.max.pending.tasks': int(100, 'MEDIUM', {
    description: 'Maximum number of queued reads from remote storage.',
    validator: atLeast(1),
    ignored: true,
  }),
  'remote.log.reader.threads': int(10, 'MEDIUM', {
    description: 'Number of threads that read from remote storage.',
    validator: atLeast(1),
    update: 'cluster-wide',
    ignored: true,
  }),
  'remote.log.storage.manager.class.name': string(null, 'MEDIUM', {
    description: 'Java class of the remote storage manager.',
    validator: nonEmptyString,
    ignored: true,
  }),
  'remote.log.storage.manager.class.path': string(null, 'MEDIUM', {
    description: 'Class path of the remote storage manager.',
    ignored: true,
  }),
  'remote.log.storage.manager.impl.prefix': string('rsm.config.', 'MEDIUM', {
    description: 'Prefix of the settings for the remote storage manager.',
    validator: nonEmptyString,
    ignored: true,
  }),
  'remote.log.storage.system.enable': bool(false, 'MEDIUM', {
    description: 'Whether tiered storage is enabled.',
    ignored: true,
  }),
}
