import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { Image } from '../image/image.ts'
import { contentDirectories, RESET_FILE } from '../nodes/content-files.ts'
import { jsonDigest } from '../seed/digests.ts'
import { resourceConfigs } from './capture.ts'

/** Returns a text that changes with the contents of a broker that has this image. */
export function fingerprintOf({ services }: LocalBrokers, image: Image): string {
  const { metadata } = services
  const topics = image.topics.map(({ name, partitionCount, partitions }) => [
    // A topic with the same id and the same offsets has the same records.
    metadata.topicsByName.get(name)?.id,
    partitionCount,
    [...metadata.configs(ConfigResourceType.TOPIC, name)],
    partitions.map(({ partition, logStartOffset, endOffset }) => [
      partition,
      logStartOffset,
      endOffset,
    ]),
  ])
  const configs = resourceConfigs(metadata).map((each) => ({ ...each, configs: [...each.configs] }))
  return jsonDigest([topics, image.groups, image.shareGroups, configs])
}

/** Combines a fingerprint with the image of a reset, because a later run can have other seeds. */
export function resetFingerprint(fingerprint: string, { topics }: Image): string {
  const ends = topics.map(({ name, partitions }) => [
    name,
    partitions.map((each) => each.endOffset),
  ])
  return jsonDigest([fingerprint, ends])
}

export function readResetFingerprint(running: LocalBrokers): string | undefined {
  const [directory] = contentDirectories(running)
  return directory?.disk.readFile(`${directory.path}/${RESET_FILE}`)?.toString()
}

/** An outdated or damaged file matches no contents, so it needs no sync. @throws DiskError */
export function writeResetFingerprint(running: LocalBrokers, fingerprint: string): void {
  if (running.services.disk.isMemoryStore) return
  for (const { disk, path } of contentDirectories(running))
    disk.writeFile(`${path}/${RESET_FILE}`, Buffer.from(fingerprint))
}
