// A local broker keeps its records by a static setting. A node that joins it has Kafka's seven days, and would
// delete the older records of the partitions that it receives.

import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import { Admin } from '../../admin/admin.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'

const RETENTION = 'log.retention.ms'
/** In the order of their precedence. */
const STATIC_NAMES = [RETENTION, 'log.retention.minutes', 'log.retention.hours']
const UNLIMITED = '-1'
/** The resource name of the default for all brokers. */
const ALL_BROKERS = ''

/**
 * Makes an unlimited retention the cluster's default when a local broker first accepts other nodes.
 * Warns if that default overrides a retention that the user has set since.
 *
 * @param properties the node's static settings
 * @throws KafkaError
 */
export async function shareRetention(
  running: LocalBrokers,
  properties: ReadonlyMap<string, string>,
  acceptsNodes: boolean,
): Promise<void> {
  const { metadata, logger } = running.services
  const shared = metadata.configs(ConfigResourceType.BROKER, ALL_BROKERS).get(RETENTION)
  const name = STATIC_NAMES.find((each) => properties.has(each))
  // The profile `kafka` sets none.
  if (name === undefined) return
  if (properties.get(name) !== UNLIMITED) {
    if (shared !== UNLIMITED) return
    logger.warn(
      { startup: true },
      `${name} has no effect, because the default for all brokers is ${RETENTION}=${UNLIMITED}. To change that, run: samsa configs set broker '' ${RETENTION}=MILLISECONDS`,
    )
    return
  }
  // With other brokers, the cluster can be someone else's, or the user has removed the default.
  if (!acceptsNodes || shared !== undefined || metadata.brokers.size > 1) return
  const configs = new Map([[RETENTION, UNLIMITED]])
  await new Admin(() => running).changeConfigs(ConfigResourceType.BROKER, ALL_BROKERS, configs)
}
