import { t } from '#tap'
import { DynamicBrokerConfig } from '../../../../src/broker/config/dynamic-broker-config.ts'
import { ShareGroupSettings } from '../../../../src/broker/share/share-group-settings.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import { singleNodeProperties } from '../../../../src/metadata/config/defaults.ts'
import type { MetadataImage } from '../../../../src/metadata/image.ts'

function settingsWith(name: string, value: string): ShareGroupSettings {
  const image: Pick<MetadataImage, 'configs'> = { configs: () => new Map([[name, value]]) }
  const config = new DynamicBrokerConfig(singleNodeProperties, silentLogger)
  return new ShareGroupSettings('group', image as MetadataImage, config)
}

t.test('every valid spelling of a share group config takes effect', async (t) => {
  t.equal(settingsWith('share.renew.acknowledge.enable', 'False').mayRenew, false)
  t.equal(settingsWith('share.isolation.level', ' read_committed ').isolation, 'lastStable')
  t.equal(settingsWith('share.auto.offset.reset', 'earliest ').firstOffset(0), 'EARLIEST')
  t.equal(settingsWith('share.auto.offset.reset', 'by_duration:PT1M-1S').firstOffset(60_000), 1000)
})
