import { connect } from 'node:net'
import type { NetworkSocket } from '../../../src/env/net/network.ts'
import { systemNetwork } from '../../../src/env/net/node-network.ts'
import type { Teardown } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

/** Opens a loopback connection, and records the data and events of its server side. */
export async function socketPair(t: Teardown) {
  const accepted: NetworkSocket[] = []
  const events: string[] = []
  const received: Buffer[] = []
  let drains = 0
  const listener = await systemNetwork.listen('127.0.0.1', 0, (socket) => {
    socket.start({
      onData: (bytes) => received.push(bytes),
      onDrain: () => drains++,
      onEnd: () => events.push('end'),
      onClose: () => events.push('close'),
    })
    accepted.push(socket)
  })
  const client = connect(listener.address.port, '127.0.0.1')
  client.on('error', () => {})
  const socket = await until(() => accepted[0], 'the connection')
  const close = async () => {
    client.destroy()
    socket.destroy()
    await listener.close()
  }
  t.teardown(close)
  return {
    listener,
    socket,
    client,
    events,
    received: () => Buffer.concat(received),
    drains: () => drains,
    close,
  }
}
