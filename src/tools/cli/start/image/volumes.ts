import type { WriteDenial } from '../../../../env/disk/mounts.ts'

const OWN_VOLUME = '/var/lib/samsa/data'
/** The paths at which users of samsa's and the other images mount a volume for data. */
const DATA_VOLUMES: readonly string[] = [
  '/var/lib/samsa',
  '/var/lib/kafka',
  '/var/lib/kafka/data',
  '/bitnami',
  '/bitnami/kafka',
  '/bitnami/kafka/data',
  '/kafka',
  '/kafka/kafka-logs',
  '/opt/kafka/data',
  '/tmp/kafka-logs',
  '/tmp/kraft-combined-logs',
]

const contains = (parent: string, path: string): boolean => `${path}/`.startsWith(`${parent}/`)

/**
 * Checks a container's data directories against its volumes.
 *
 * @returns a warning for each directory that is not writable and each data volume that holds no directory
 * @throws Error with a user-facing message if no directory is writable
 */
export function checkVolumes(
  directories: readonly string[],
  mounts: readonly string[],
  denialOf: (directory: string) => WriteDenial | undefined,
): string[] {
  const denied = directories.flatMap((directory) => {
    const denial = denialOf(directory)
    return denial ? `Cannot store data in ${directory}: ${explain(denial)}` : []
  })
  if (denied.length === directories.length) throw new Error(denied[0])
  // The image's own volume hides that part of a volume at its parent.
  const stores = (volume: string, directory: string): boolean =>
    contains(volume, directory) && !(contains(OWN_VOLUME, directory) && mounts.includes(OWN_VOLUME))
  const unused = DATA_VOLUMES.filter(
    (volume) => mounts.includes(volume) && !directories.some((each) => stores(volume, each)),
  ).map((volume) => {
    const denial = denialOf(volume)
    const remedy = denial
      ? explain(denial)
      : `to use the volume, set KAFKA_LOG_DIRS=${volume.endsWith('/data') ? volume : `${volume}/logs`}`
    return `Data is NOT stored in the volume at ${volume}, but in ${directories.join(', ')}: ${remedy}`
  })
  return [...denied, ...unused]
}

function explain({ path, isReadOnly, owner, user }: WriteDenial): string {
  if (isReadOnly) return `${path} is read-only. Mount a writable volume there`
  if (owner === user) return `${path} is not writable for its owner. Change its permissions`
  return (
    `user ${user} cannot write to ${path}, which belongs to user ${owner}. Run the container as that user ` +
    `(user: '${owner}' in Compose), change the owner to ${user}, or set securityContext.fsGroup in Kubernetes`
  )
}
