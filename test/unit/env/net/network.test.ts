import { connect } from 'node:net'
import { t } from '#tap'
import { MemoryNetwork } from '../../../../src/env/net/memory-network.ts'
import { NetworkError, type NetworkSocket } from '../../../../src/env/net/network.ts'
import { systemNetwork } from '../../../../src/env/net/node-network.ts'
import { VirtualClock } from '../../../../src/env/time/virtual-clock.ts'
import { skipUnderWine } from '../../../support/platform.ts'
import { until } from '../../../support/until.ts'
import { socketPair } from '../socket-pair.ts'

t.test('the port that the system chose is reported', async (t) => {
  const listener = await systemNetwork.listen('127.0.0.1', 0, () => {})
  t.equal(listener.address.host, '127.0.0.1')
  t.ok(listener.address.port > 0)
  const taken = systemNetwork.listen('127.0.0.1', listener.address.port, () => {})
  await t.rejects(taken, { name: 'NetworkError', code: 'EADDRINUSE' })
  await listener.close()
  const again = await systemNetwork.listen('127.0.0.1', listener.address.port, () => {})
  await again.close()
  await t.rejects(systemNetwork.connect('127.0.0.1', listener.address.port), {
    code: 'ECONNREFUSED',
  })
  t.ok(new NetworkError('X', 'y') instanceof Error)
})

t.test('a listener that is attached late learns that the peer has closed', async (t) => {
  const accepted: NetworkSocket[] = []
  const listener = await systemNetwork.listen('127.0.0.1', 0, (socket) => accepted.push(socket))
  const clients = ['first', 'second'].map(() => connect(listener.address.port, '127.0.0.1').end())
  t.teardown(() => clients.map((client) => client.destroy()))
  await until(() => accepted.length === 2, 'both')
  const events: string[] = []
  const listenerFor = (name: string) => ({
    onData: () => {},
    onDrain: () => {},
    onClose: () => {},
    onEnd: () => events.push(name),
  })
  accepted[1]!.start(listenerFor('second'))
  await until(() => events.length === 1, 'the end of the second')
  accepted[0]!.start(listenerFor('first'))
  await until(() => events.length === 2, 'the end of the first')
  t.strictSame(events, ['second', 'first'])
  for (const socket of accepted) socket.destroy()
  await listener.close()
})

t.test('bytes arrive in order, in both directions', async (t) => {
  const connection = await socketPair(t)
  t.equal(connection.socket.remote.port, connection.client.localPort)
  t.equal(connection.socket.remote.host, '127.0.0.1')
  t.equal(connection.socket.local.port, connection.listener.address.port)
  connection.client.write('hello ')
  connection.client.write('there')
  await until(() => connection.received().toString() === 'hello there')
  let back = ''
  connection.client.on('data', (bytes) => {
    back += bytes
  })
  const completed: string[] = []
  connection.socket.write([Buffer.from('a'), Buffer.from('b')], () => completed.push('first'))
  connection.socket.write([], () => completed.push('nothing'))
  connection.socket.write([Buffer.from('c')], () => completed.push('second'))
  await until(() => back === 'abc' && completed.length === 3)
  t.ok(completed.indexOf('first') < completed.indexOf('second'))
  await connection.close()
})

t.test('unread data stays in the system and counts as queued', async (t) => {
  const connection = await socketPair(t)
  const piece = Buffer.alloc(1024 * 1024, 'x')
  let completed = 0
  connection.socket.write([Buffer.from('first')], () => completed++)
  await until(() => completed === 1)
  for (let i = 0; i < 32; i++) connection.socket.write([piece], () => completed++)
  for (let turn = 0; turn < 10; turn++) await new Promise((resolve) => setImmediate(resolve))
  const accepted = Math.floor((connection.socket.sentBytes - 'first'.length) / piece.length)
  t.equal(completed, 1 + accepted, 'only writes that the system has accepted are called back')
  t.ok(connection.socket.queuedBytes > 4 * piece.length, 'the peer does not read')
  t.equal(connection.drains(), 0)
  let read = 0
  connection.client.on('data', (bytes) => {
    read += bytes.length
  })
  await until(() => read === 32 * piece.length + 'first'.length)
  t.equal(completed, 33)
  await until(() => connection.drains() > 0)
  t.equal(connection.socket.queuedBytes, 0)
  await connection.close()
})

t.test('a paused socket receives nothing until it is resumed', async (t) => {
  const connection = await socketPair(t)
  connection.socket.pause()
  connection.client.write('late')
  let echoed = ''
  connection.client.on('data', (bytes) => {
    echoed += bytes
  })
  connection.socket.write([Buffer.from('ping')])
  await until(() => echoed === 'ping')
  t.equal(connection.received().length, 0)
  connection.socket.resume()
  await until(() => connection.received().toString() === 'late')
  await connection.close()
})

t.test('end() flushes queued data, and each side reports the end once', async (t) => {
  const connection = await socketPair(t)
  let read = 0
  let ended = false
  connection.client.on('data', (bytes) => {
    read += bytes.length
  })
  connection.client.on('end', () => {
    ended = true
  })
  connection.socket.write([Buffer.alloc(8 * 1024 * 1024)])
  connection.socket.end()
  await until(() => ended)
  t.equal(read, 8 * 1024 * 1024)
  await until(() => connection.events.includes('close'))
  connection.socket.destroy()
  await connection.close()
  t.strictSame(connection.events, ['end', 'close'])
})

t.test('a half-closed peer can still receive data', async (t) => {
  const connection = await socketPair(t)
  let response = ''
  connection.client.on('data', (bytes) => {
    response += bytes
  })
  connection.client.end('question')
  await until(() => connection.events.length > 0)
  t.equal(connection.received().toString(), 'question')
  connection.socket.write([Buffer.from('answer')])
  connection.socket.end()
  await until(() => connection.events.length > 1)
  t.equal(response, 'answer')
  t.strictSame(connection.events, ['end', 'close'])
})

t.test(
  'data sent before a reset is delivered, also to a paused socket',
  skipUnderWine('Wine discards it'),
  async (t) => {
    const connection = await socketPair(t)
    connection.socket.pause()
    await new Promise((resolve) => connection.client.write('before', resolve))
    connection.client.resetAndDestroy()
    connection.socket.resume()
    await until(() => connection.events.length > 0)
    t.equal(connection.received().toString(), 'before')
  },
)

t.test('the progress of a write is visible', async (t) => {
  const connection = await socketPair(t)
  const bytes = 32 * 1024 * 1024
  connection.socket.write([Buffer.alloc(bytes)])
  await until(() => connection.socket.sentBytes > 0)
  const atFirst = connection.socket.sentBytes
  t.ok(atFirst < bytes, 'the peer does not read')
  connection.client.once('data', () => connection.client.on('data', () => {}))
  await until(() => connection.socket.sentBytes === bytes)
})

t.test('a disconnect is reported, and queued writes call back', async (t) => {
  const connection = await socketPair(t)
  let calls = 0
  connection.socket.write([Buffer.alloc(32 * 1024 * 1024)], () => calls++)
  connection.client.resetAndDestroy()
  await until(() => connection.events.length > 0 && calls > 0)
  t.strictSame(connection.events, ['close'])
  t.equal(calls, 1)
  connection.socket.write([Buffer.from('x')], () => calls++)
  await until(() => calls === 2)
  await connection.close()
})

t.test('a closed port accepts no new connections and keeps existing ones', async (t) => {
  const connection = await socketPair(t)
  await connection.listener.close()
  await t.rejects(systemNetwork.connect('127.0.0.1', connection.listener.address.port))
  connection.client.write('still here')
  await until(() => connection.received().toString() === 'still here')
  await connection.close()
})

t.test('an aborted connect yields no connection', async (t) => {
  const accepted: NetworkSocket[] = []
  const listener = await systemNetwork.listen('127.0.0.1', 0, (socket) => accepted.push(socket))
  t.teardown(() => listener.close())
  const { host, port } = listener.address
  const attempt = new AbortController()
  const connecting = systemNetwork.connect(host, port, attempt.signal)
  attempt.abort()
  await t.rejects(connecting, { name: 'NetworkError', code: 'ABORT_ERR' })
  await t.rejects(systemNetwork.connect(host, port, attempt.signal), { code: 'ABORT_ERR' })
  const socket = await systemNetwork.connect(host, port, new AbortController().signal)
  socket.destroy()
  for (const each of accepted) each.destroy()
})

/** Creates an in-memory network. `settle` runs all timers and returns the new socket events. */
function inMemory() {
  const clock = new VirtualClock(0)
  const network = new MemoryNetwork(clock)
  const events: string[] = []
  const listenerOf = (name: string) => ({
    onData: (bytes: Buffer) => events.push(`${name}: ${bytes}`),
    onDrain: () => {},
    onEnd: () => events.push(`${name}: end`),
    onClose: () => events.push(`${name}: close`),
  })
  const settle = async (): Promise<string[]> => {
    do await new Promise((resolve) => setImmediate(resolve))
    while (clock.runNext())
    return events.splice(0)
  }
  return { network, listenerOf, settle }
}

t.test('the in-memory network overwrites the bytes that it has lent', async (t) => {
  const { network, listenerOf, settle } = inMemory()
  network.lentBytes = 3
  const borrowed: Buffer[] = []
  const listener = listenerOf('there')
  const { address } = await network.machine('there').listen('', 0, (socket) =>
    socket.start({
      ...listener,
      onData: (bytes) => {
        listener.onData(bytes)
        borrowed.push(bytes)
      },
      borrowsBytes: true,
    }),
  )
  const connecting = network.machine('here').connect('there', address.port)
  await settle()
  const socket = await connecting
  socket.write([Buffer.from('abcdefgh')])
  t.strictSame(await settle(), ['there: abc', 'there: def', 'there: gh'])
  t.strictSame(
    borrowed.map((bytes) => bytes.toString('hex')),
    ['dbdbdb', 'dbdbdb', 'dbdb'],
  )
})

t.test('the in-memory network behaves like the system network', async (t) => {
  const { network, listenerOf, settle } = inMemory()
  const [local, remote] = [network.machine('here'), network.machine('there')]
  const accepted: NetworkSocket[] = []
  const { address } = await remote.listen('', 0, (socket) => {
    accepted.push(socket)
    socket.start(listenerOf('there'))
  })
  await t.rejects(
    remote.listen('', address.port, () => {}),
    { code: 'EADDRINUSE' },
  )
  const connecting = local.connect('there', address.port)
  await settle()
  const socket = await connecting
  socket.start(listenerOf('here'))
  t.strictSame(accepted[0]!.remote, socket.local)
  t.match(socket.local.host, /^10\.\d+\.\d+\.\d+$/, 'the host is an IP address')

  network.cut('here', 'there')
  socket.write([Buffer.from('a'), Buffer.from('b')])
  socket.write([Buffer.from('c')])
  accepted[0]!.write([Buffer.from('d')])
  t.strictSame(await settle(), ['here: d'])
  network.heal()
  t.strictSame(await settle(), ['there: ab', 'there: c'])

  accepted[0]!.pause()
  socket.end()
  t.strictSame(await settle(), [])
  accepted[0]!.resume()
  accepted[0]!.write([Buffer.from('e')])
  t.strictSame(await settle(), ['there: end', 'here: e'], 'the connection is half-closed')
  accepted[0]!.end()
  t.strictSame((await settle()).sort(), ['here: close', 'here: end', 'there: close'])
})

t.test('the in-memory network simulates process exits and broken connections', async (t) => {
  const { network, listenerOf, settle } = inMemory()
  const local = network.machine('here')
  const accepted: NetworkSocket[] = []
  const open = (process = network.machine('there')) =>
    process.listen('', 1, (socket) => {
      accepted.push(socket)
      socket.start(listenerOf('there'))
    })
  const connect = async (): Promise<NetworkSocket> => {
    const connecting = local.connect('there', 1)
    await settle()
    const socket = await connecting
    socket.start(listenerOf('here'))
    return socket
  }
  const first = network.machine('there')
  await open(first)

  const latencies = [5, 1]
  network.latencyMs = () => latencies.shift() ?? 1
  const socket = await connect()
  latencies.push(5, 1)
  socket.write([Buffer.from('slow')])
  socket.write([Buffer.from('fast')])
  t.strictSame(await settle(), ['there: slow', 'there: fast'], 'in order')

  accepted[0]!.write([Buffer.from('lost')])
  network.disconnect('here', 'there')
  t.strictSame(await settle(), ['here: close', 'there: close'])

  await connect()
  network.cut('there', 'here')
  network.kill('there')
  t.strictSame(await settle(), [], 'the partition delays the close')
  network.heal()
  t.strictSame(await settle(), ['here: close'])
  const refused = t.rejects(local.connect('there', 1), { code: 'ECONNREFUSED' })
  await settle()
  await refused
  let isOpen = false
  void open(first).then(() => {
    isOpen = true
  })
  await settle()
  t.notOk(isOpen, 'a killed process cannot listen')
  await open()
  await connect()
})

t.test('a listener may keep the buffers that it receives', async (t) => {
  const { client, received } = await socketPair(t)
  client.write('first')
  await until(() => received().length === 5, 'the first read')
  client.write('other')
  await until(() => received().length === 10, 'the second read')
  t.equal(received().toString(), 'firstother')
})

t.test('connections outlive their port, and each reports its close', async (t) => {
  let [accepted, events, closed] = [0, 0, 0]
  const listener = await systemNetwork.listen('127.0.0.1', 0, (socket) => {
    socket.start({
      onData: () => events++,
      onDrain: () => {},
      onEnd: () => {},
      onClose: () => closed++,
    })
    if (++accepted % 3 === 0) socket.destroy()
  })
  const clients = Array.from({ length: 60 }, () => connect(listener.address.port, '127.0.0.1'))
  for (const client of clients) client.on('error', () => {}).resume()
  await until(() => clients.filter((each) => each.destroyed).length === 20, 'a third to be closed')
  await listener.close()
  const open = clients.filter((each) => !each.destroyed)
  for (const client of open) client.write('a')
  await until(() => events === 40, 'data from the other clients')
  t.equal(closed, 20)
  for (const client of open) client.resetAndDestroy()
  await until(() => closed === 60, 'all to be closed')
})
