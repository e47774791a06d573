import { t } from '#tap'
import { brokerConfigs } from '../../../../src/metadata/config/broker-configs.ts'
import { Config } from '../../../../src/metadata/config/config.ts'
import { singleNodeProperties } from '../../../../src/metadata/config/defaults.ts'
import { listenerConfig } from '../../../../src/metadata/config/listener-config.ts'

const originals = new Map<string, string>([
  ...singleNodeProperties,
  ['ssl.protocol', 'general'],
  ['ssl.provider', 'general'],
  ['connections.max.reauth.ms', '1'],
  ['listener.name.outside.ssl.protocol', 'of the listener'],
  ['listener.name.outside.connections.max.reauth.ms', '2'],
  ['listener.name.outside.plain.connections.max.reauth.ms', '3'],
  ['plain.connections.max.reauth.ms', '4'],
])
const general = new Config(brokerConfigs, originals)

t.test('listener and mechanism overrides take precedence', async (t) => {
  const config = listenerConfig(general, 'OUTSIDE')
  t.equal(config.get('ssl.protocol'), 'of the listener')
  t.equal(config.get('ssl.provider'), 'general')
  t.equal(config.get('connections.max.reauth.ms'), 2)
  t.equal(listenerConfig(general, 'OUTSIDE', 'PLAIN').get('connections.max.reauth.ms'), 3)
  t.equal(listenerConfig(general, 'INSIDE', 'PLAIN').get('connections.max.reauth.ms'), 1)
})

t.test('a listener without overrides uses the broker settings', async (t) => {
  t.equal(listenerConfig(general, 'INSIDE'), general)
})
