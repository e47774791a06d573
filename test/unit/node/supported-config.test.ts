import { t } from '#tap'
import { BrokerConfig } from '../../../src/metadata/config/broker-config.ts'
import { singleNodeProperties } from '../../../src/metadata/config/defaults.ts'
import { requireSupported } from '../../../src/node/supported-config.ts'

const CLASSES = 'org.apache.kafka.coordinator.group.assignor'

const check = (name: string, value: string): void =>
  requireSupported(new BrokerConfig(new Map([...singleNodeProperties, [name, value]])))

t.test('unsupported assignors are rejected', async (t) => {
  check('group.consumer.assignors', `range,${CLASSES}.UniformAssignor`)
  t.throws(() => check('group.consumer.assignors', 'range,sticky'), {
    message: 'group.consumer.assignors names sticky; only uniform and range are supported',
  })
  for (const value of ['simple', 'simple,simple', `${CLASSES}.SimpleAssignor`]) {
    check('group.share.assignors', value)
  }
  for (const value of ['range', 'simple,range', `simple,${CLASSES}.SimpleAssignor`]) {
    t.throws(() => check('group.share.assignors', value), {
      message: `group.share.assignors is ${value}; only simple is supported`,
    })
  }
})
