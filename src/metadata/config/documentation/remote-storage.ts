import type { remoteStorageConfigs } from '../broker/remote-storage.js'

/** Descriptions of the tiered storage settings that have no topic-level equivalent. */
export const remoteStorageDocumentation: Readonly<
  Partial<Record<keyof typeof remoteStorageConfigs, string>>
> = {
  'follower.fetch.last.tiered.offset.enable':
    'Whether a new follower starts after the last offset in remote storage.',
  'log.remote.copy.lag.bytes':
    'Bytes that must follow a segment before it is copied to remote storage; -1 uses the local retention size.',
  'log.remote.copy.lag.ms':
    'Age in ms at which a segment is copied to remote storage; -1 uses the local retention time.',
  'remote.fetch.max.wait.ms': 'Maximum time in ms that a fetch waits for remote storage.',
  'remote.list.offsets.request.timeout.ms':
    'Maximum time in ms that ListOffsets waits for remote storage.',
  'remote.log.index.file.cache.total.size.bytes':
    'Size in bytes of the local cache of remote index files.',
  'remote.log.index.file.cache.ttl.ms': 'Time in ms that a remote index file stays cached.',
  'remote.log.manager.copier.thread.pool.size':
    'Number of threads that copy segments to remote storage.',
  'remote.log.manager.copy.max.bytes.per.second': 'Maximum rate of copying to remote storage.',
  'remote.log.manager.copy.quota.window.num': 'Number of samples for the remote copy quota.',
  'remote.log.manager.copy.quota.window.size.seconds':
    'Sample length in seconds for the remote copy quota.',
  'remote.log.manager.expiration.thread.pool.size':
    'Number of threads that delete expired remote segments.',
  'remote.log.manager.fetch.max.bytes.per.second': 'Maximum rate of reading from remote storage.',
  'remote.log.manager.fetch.quota.window.num': 'Number of samples for the remote fetch quota.',
  'remote.log.manager.fetch.quota.window.size.seconds':
    'Sample length in seconds for the remote fetch quota.',
  'remote.log.manager.follower.thread.pool.size':
    'Number of threads that track remote offsets for followers.',
  'remote.log.manager.task.interval.ms': 'Interval in ms between checks for segments to copy.',
  'remote.log.manager.task.retry.backoff.max.ms':
    'Maximum delay in ms before retrying a remote storage task.',
  'remote.log.manager.task.retry.backoff.ms':
    'Initial delay in ms before retrying a remote storage task.',
  'remote.log.manager.task.retry.jitter':
    'Random fraction of the retry delay for remote storage tasks.',
  'remote.log.manager.thread.pool.size': 'Number of threads for remote storage tasks.',
  'remote.log.metadata.custom.metadata.max.bytes':
    'Maximum size in bytes of the custom metadata of a remote segment.',
  'remote.log.metadata.manager.class.name': 'Java class of the remote log metadata manager.',
  'remote.log.metadata.manager.class.path': 'Class path of the remote log metadata manager.',
  'remote.log.metadata.manager.impl.prefix':
    'Prefix of the settings for the remote log metadata manager.',
  'remote.log.metadata.manager.listener.name':
    'The broker listener that the remote log metadata manager connects to.',
  'remote.log.reader.max.pending.tasks': 'Maximum number of queued reads from remote storage.',
  'remote.log.reader.threads': 'Number of threads that read from remote storage.',
  'remote.log.storage.manager.class.name': 'Java class of the remote storage manager.',
  'remote.log.storage.manager.class.path': 'Class path of the remote storage manager.',
  'remote.log.storage.manager.impl.prefix':
    'Prefix of the settings for the remote storage manager.',
  'remote.log.storage.system.enable': 'Whether tiered storage is enabled.',
}
