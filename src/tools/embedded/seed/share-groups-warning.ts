import { SHARE_VERSION } from '../../../metadata/features.ts'

/**
 * Returns a warning if the cluster does not support share groups. The caller then skips them, so that one
 * seed or snapshot can serve a matrix of Kafka versions.
 */
export function shareGroupsWarning(
  groupIds: readonly string[],
  features: ReadonlyMap<string, number>,
): string | undefined {
  if (groupIds.length === 0 || features.get(SHARE_VERSION)) return undefined
  return `Skipped the share groups ${groupIds.join(', ')}, because the feature ${SHARE_VERSION} is 0`
}
