import { bootstrapServers, useBroker } from 'samsa/vitest'

const broker = useBroker({ reset: 'keep-topics', tls: true })
broker.defer(() => broker.advertise(bootstrapServers))
useBroker({ brokers: 3 }).leaderOf('orders', 0)
// @ts-expect-error Only a cluster has this method.
useBroker().heal()
