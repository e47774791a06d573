import t from 'tap'
import { until } from '../../../support/until.js'
import { socketPair } from '../socket-pair.js'

t.test('small writes keep their order when the system takes only some of them', async (t) => {
  const { socket, client } = await socketPair(t)
  client.pause()
  const written: Buffer[] = []
  let calledBack = 0
  const write = async () => {
    const pieces = [7, 9000, 1].map((bytes, at) => Buffer.alloc(bytes, 3 * written.length + at))
    written.push(Buffer.concat(pieces))
    socket.write(pieces, () => calledBack++)
    await new Promise(setImmediate)
  }
  while (socket.queuedBytes < 50_000) await write()
  const chunks: Buffer[] = []
  client.on('data', (bytes: Buffer) => chunks.push(bytes)).resume()
  while (socket.queuedBytes > 0) await write()
  await write()
  const all = Buffer.concat(written)
  await until(() => Buffer.concat(chunks).length >= all.length, 'all of it')
  t.ok(Buffer.concat(chunks).equals(all))
  t.equal(calledBack, written.length)
  t.equal(socket.sentBytes, all.length)
})

t.test('a write to a destroyed socket calls back and is not counted as sent', async (t) => {
  const { socket } = await socketPair(t)
  const calledBack = new Promise<void>((resolve) => socket.write([Buffer.from('lost')], resolve))
  socket.destroy()
  await calledBack
  t.equal(socket.queuedBytes, 0)
  t.equal(socket.sentBytes, 0)
})

t.test('end() waits for writes that span several slices', async (t) => {
  const { socket, client } = await socketPair(t)
  const pieces = [256 * 1024, 0, 1, 700_000, 0].map((bytes, at) => Buffer.alloc(bytes, `${at}abc`))
  socket.write(pieces)
  socket.end()
  t.ok(Buffer.concat(await client.toArray()).equals(Buffer.concat(pieces)))
})
