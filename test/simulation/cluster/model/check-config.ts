import { ConfigResourceType } from '../../../../src/metadata/config/resource.ts'
import type { MetadataImage } from '../../../../src/metadata/image.ts'
import type { Log } from '../../../../src/storage/log/log.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'

/** Checks that a log uses the topic config in its broker's metadata. The other checks rely on `log.config`. */
export function checkConfig({ topic, config }: Log, image: MetadataImage, nodeId: number): void {
  const applied = {
    'cleanup.policy': (['compact', 'delete'] as const).filter((policy) => config[policy]),
    'retention.ms': config.retentionMs,
    'retention.bytes': config.retentionBytes,
    'flush.messages': config.flushMessages,
    'internal.segment.bytes': config.segmentBytes,
  }
  const overrides = image.configs(ConfigResourceType.TOPIC, topic)
  for (const [name, value] of Object.entries(applied)) {
    const expected = overrides.get(name)
    assertInvariant(
      'logs use their topic config',
      expected === undefined || expected === `${value}`,
      () => {
        return `${topic} on node ${nodeId} has ${name}=${value} instead of ${expected}`
      },
    )
  }
}
