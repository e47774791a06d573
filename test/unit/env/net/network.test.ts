import { connect } from 'node:net'
import t from 'tap'
import { MemoryNetwork } from '../../../../src/env/net/memory-network.js'
import { NetworkError, type NetworkSocket } from '../../../../src/env/net/network.js'
import { systemNetwork } from '../../../../src/env/net/node-network.js'
import { VirtualClock } from '../../../../src/env/time/virtual-clock.js'
import { until } from '../../../support/until.js'
import { pair } from '../socket-pair.js'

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
  const heard: string[] = []
  const events = (name: string) => ({
    ...{ onData: () => {}, onDrain: () => {}, onClose: () => {} },
    onEnd: () => heard.push(name),
  })
  accepted[1]!.start(events('second'))
  await until(() => heard.length === 1, 'the end of the second')
  accepted[0]!.start(events('first'))
  await until(() => heard.length === 2, 'the end of the first')
  t.strictSame(heard, ['second', 'first'])
  for (const socket of accepted) socket.destroy()
  await listener.close()
})

t.test('bytes arrive in order, in both directions', async (t) => {
  const both = await pair(t)
  t.equal(both.socket.remote.port, both.client.localPort)
  t.equal(both.socket.remote.host, '127.0.0.1')
  t.equal(both.socket.local.port, both.listener.address.port)
  both.client.write('hello ')
  both.client.write('there')
  await until(() => both.received().toString() === 'hello there')
  let back = ''
  both.client.on('data', (bytes) => {
    back += bytes
  })
  const handedOver: string[] = []
  both.socket.write([Buffer.from('a'), Buffer.from('b')], () => handedOver.push('first'))
  both.socket.write([], () => handedOver.push('nothing'))
  both.socket.write([Buffer.from('c')], () => handedOver.push('second'))
  await until(() => back === 'abc' && handedOver.length === 3)
  t.ok(handedOver.indexOf('first') < handedOver.indexOf('second'))
  await both.close()
})

t.test('unread data stays in the system and counts as queued', async (t) => {
  const both = await pair(t)
  const piece = Buffer.alloc(1024 * 1024, 'x')
  let handedOver = 0
  both.socket.write([Buffer.from('first')], () => handedOver++)
  await until(() => handedOver === 1)
  for (let i = 0; i < 32; i++) both.socket.write([piece], () => handedOver++)
  for (let turn = 0; turn < 10; turn++) await new Promise((resolve) => setImmediate(resolve))
  const accepted = Math.floor((both.socket.sentBytes - 'first'.length) / piece.length)
  t.equal(handedOver, 1 + accepted, 'only writes that the system has accepted are called back')
  t.ok(both.socket.queuedBytes > 4 * piece.length, 'the peer does not read')
  t.equal(both.drains(), 0)
  let read = 0
  both.client.on('data', (bytes) => {
    read += bytes.length
  })
  await until(() => read === 32 * piece.length + 'first'.length)
  t.equal(handedOver, 33)
  await until(() => both.drains() > 0)
  t.equal(both.socket.queuedBytes, 0)
  await both.close()
})

t.test('a paused socket receives nothing until it is resumed', async (t) => {
  const both = await pair(t)
  both.socket.pause()
  both.client.write('late')
  let echoed = ''
  both.client.on('data', (bytes) => {
    echoed += bytes
  })
  both.socket.write([Buffer.from('ping')])
  await until(() => echoed === 'ping')
  t.equal(both.received().length, 0)
  both.socket.resume()
  await until(() => both.received().toString() === 'late')
  await both.close()
})

t.test('end() flushes queued data, and each side reports the end once', async (t) => {
  const both = await pair(t)
  let read = 0
  let ended = false
  both.client.on('data', (bytes) => {
    read += bytes.length
  })
  both.client.on('end', () => {
    ended = true
  })
  both.socket.write([Buffer.alloc(8 * 1024 * 1024)])
  both.socket.end()
  await until(() => ended)
  t.equal(read, 8 * 1024 * 1024)
  await until(() => both.heard.includes('close'))
  both.socket.destroy()
  await both.close()
  t.strictSame(both.heard, ['end', 'close'])
})

t.test('a half-closed peer can still receive data', async (t) => {
  const both = await pair(t)
  let response = ''
  both.client.on('data', (bytes) => {
    response += bytes
  })
  both.client.end('question')
  await until(() => both.heard.length > 0)
  t.equal(both.received().toString(), 'question')
  both.socket.write([Buffer.from('answer')])
  both.socket.end()
  await until(() => both.heard.length > 1)
  t.equal(response, 'answer')
  t.strictSame(both.heard, ['end', 'close'])
})

t.test('data sent before a reset is delivered, also to a paused socket', async (t) => {
  const both = await pair(t)
  both.socket.pause()
  await new Promise((resolve) => both.client.write('before', resolve))
  both.client.resetAndDestroy()
  both.socket.resume()
  await until(() => both.heard.length > 0)
  t.equal(both.received().toString(), 'before')
})

t.test('the progress of a write is visible', async (t) => {
  const both = await pair(t)
  const bytes = 32 * 1024 * 1024
  both.socket.write([Buffer.alloc(bytes)])
  await until(() => both.socket.sentBytes > 0)
  const atFirst = both.socket.sentBytes
  t.ok(atFirst < bytes, 'the peer does not read')
  both.client.once('data', () => both.client.on('data', () => {}))
  await until(() => both.socket.sentBytes === bytes)
})

t.test('a disconnect is reported, and queued writes call back', async (t) => {
  const both = await pair(t)
  let calls = 0
  both.socket.write([Buffer.alloc(32 * 1024 * 1024)], () => calls++)
  both.client.resetAndDestroy()
  await until(() => both.heard.length > 0 && calls > 0)
  t.strictSame(both.heard, ['close'])
  t.equal(calls, 1)
  both.socket.write([Buffer.from('x')], () => calls++)
  await until(() => calls === 2)
  await both.close()
})

t.test('a closed port accepts no new connections and keeps existing ones', async (t) => {
  const both = await pair(t)
  await both.listener.close()
  await t.rejects(systemNetwork.connect('127.0.0.1', both.listener.address.port))
  both.client.write('still here')
  await until(() => both.received().toString() === 'still here')
  await both.close()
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

/** Machines, what is heard on them, and time that passes until nothing more comes. */
function inMemory() {
  const clock = new VirtualClock(0)
  const network = new MemoryNetwork(clock)
  const heard: string[] = []
  const listenerOf = (name: string) => ({
    onData: (bytes: Buffer) => heard.push(`${name}: ${bytes}`),
    onDrain: () => {},
    onEnd: () => heard.push(`${name}: end`),
    onClose: () => heard.push(`${name}: close`),
  })
  const settle = async (): Promise<string[]> => {
    do await new Promise((resolve) => setImmediate(resolve))
    while (clock.runNext())
    return heard.splice(0)
  }
  return { network, listenerOf, settle }
}

t.test('the in-memory network behaves like the system network', async (t) => {
  const { network, listenerOf, settle } = inMemory()
  const [here, there] = [network.machine('here'), network.machine('there')]
  const accepted: NetworkSocket[] = []
  const { address } = await there.listen('', 0, (socket) => {
    accepted.push(socket)
    socket.start(listenerOf('there'))
  })
  await t.rejects(
    there.listen('', address.port, () => {}),
    { code: 'EADDRINUSE' },
  )
  const connecting = here.connect('there', address.port)
  await settle()
  const socket = await connecting
  socket.start(listenerOf('here'))
  t.strictSame(accepted[0]!.remote, socket.local)
  t.match(socket.local.host, /^10\.\d+\.\d+\.\d+$/, 'as clients are known by')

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
  t.strictSame(await settle(), ['there: end', 'here: e'], 'half of it is closed')
  accepted[0]!.end()
  t.strictSame((await settle()).sort(), ['here: close', 'here: end', 'there: close'])
})

t.test('the in-memory network simulates process exits and broken connections', async (t) => {
  const { network, listenerOf, settle } = inMemory()
  const here = network.machine('here')
  const accepted: NetworkSocket[] = []
  const open = (process = network.machine('there')) =>
    process.listen('', 1, (socket) => {
      accepted.push(socket)
      socket.start(listenerOf('there'))
    })
  const connect = async (): Promise<NetworkSocket> => {
    const connecting = here.connect('there', 1)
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
  t.strictSame(await settle(), [], 'nobody can be told')
  network.heal()
  t.strictSame(await settle(), ['here: close'])
  const refused = t.rejects(here.connect('there', 1), { code: 'ECONNREFUSED' })
  await settle()
  await refused
  let isOpen = false
  const opening = open(first).then(() => {
    isOpen = true
  })
  await settle()
  t.notOk(isOpen, 'what has ended opens nothing')
  t.ok(opening)
  await open()
  await connect()
})

t.test('a listener may keep the buffers that it receives', async (t) => {
  const { client, received } = await pair(t)
  client.write('first')
  await until(() => received().length === 5, 'the first read')
  client.write('other')
  await until(() => received().length === 10, 'the second read')
  t.equal(received().toString(), 'firstother')
})

t.test('connections outlive their port, and each reports its close', async (t) => {
  let [accepted, heard, closed] = [0, 0, 0]
  const listener = await systemNetwork.listen('127.0.0.1', 0, (socket) => {
    socket.start({
      onData: () => heard++,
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
  await until(() => heard === 40, 'the others to be heard')
  t.equal(closed, 20)
  for (const client of open) client.resetAndDestroy()
  await until(() => closed === 60, 'all to be closed')
})
