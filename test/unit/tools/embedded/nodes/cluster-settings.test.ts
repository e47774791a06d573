import { t } from '#tap'
import { BrokerConfig } from '../../../../../src/metadata/config/broker-config.ts'
import {
  ClusterSettings,
  type ClusterSettingsOptions,
} from '../../../../../src/tools/embedded/cluster/cluster-settings.ts'

t.test('no client port collides with an in-memory listener', async (t) => {
  for (let port = 9090; port < 9098; port++) {
    const settings = new ClusterSettings({
      brokers: 3,
      controllers: 1,
      profile: 'kafka',
      port,
      extraListener: { name: 'SERVICE', port: port - 1 },
      racks: [],
      config: {},
      security: { settings: new Map(), protocol: 'PLAINTEXT' },
    })
    for (const id of [0, 1, 2]) {
      const ports = new BrokerConfig(settings.broker(id, '/data')).listeners.map(
        (each) => each.port,
      )
      t.equal(ports[0], port + id)
      t.equal(new Set(ports).size, 3)
    }
  }
})

t.test('only nodes that share a process have short timeouts', async (t) => {
  const sessionTimeoutMs = (more: Partial<ClusterSettingsOptions>): string | undefined =>
    new ClusterSettings({
      brokers: 2,
      controllers: 1,
      profile: 'fast',
      port: 0,
      racks: [],
      config: {},
      security: { settings: new Map(), protocol: 'PLAINTEXT' },
      ...more,
    })
      .broker(0, '/data')
      .get('broker.session.timeout.ms')
  const addresses = { inner: () => 'localhost:0', controller: () => 'localhost:1' }
  t.equal(sessionTimeoutMs({}), '1000')
  t.equal(sessionTimeoutMs({ profile: 'kafka' }), undefined)
  t.equal(sessionTimeoutMs({ addresses }), undefined)
})
