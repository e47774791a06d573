import { oldRelease } from '../../../metadata/config/release-configs.ts'
import { nearestConfigName, unknownNames } from '../../../metadata/config/unknown-names.ts'

/** Settings of Kafka 3 that resemble current ones. */
const REMOVED = /^(zookeeper\.|log\.message\.timestamp\.difference\.|delegation\.token\.master\.)/

/**
 * Rejects a name that resembles a broker setting. The broker only warns about any other unknown name, which may
 * belong to a plugin.
 *
 * @param prefix names the setting's place in the message
 * @throws TypeError
 */
export function refuseMisspeltSetting(
  name: string,
  asVersion: string | undefined,
  prefix = '',
): void {
  if (unknownNames([name]).length === 0 || REMOVED.test(name)) return
  if (Object.hasOwn(oldRelease(asVersion)?.brokerConfigs ?? {}, name)) return
  const meant = nearestConfigName(name)
  if (meant !== undefined)
    throw new TypeError(`${prefix}unknown broker setting; did you mean ${meant}?`)
}
