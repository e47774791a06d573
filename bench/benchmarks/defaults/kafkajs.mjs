// Usage: node kafkajs.mjs test|restart|service ADDRESS TOPIC
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import kafkajs from 'kafkajs'

const IDLE_MS = 100
const [, script, mode, address, topic] = process.argv
const kafka = new kafkajs.Kafka({ brokers: [address], logLevel: kafkajs.logLevel.NOTHING })
const consumer = kafka.consumer({ groupId: topic })
consumer.on(consumer.events.CRASH, ({ payload }) => {
  if (payload.restart) return
  console.error(payload.error)
  process.exit(1)
})

async function consume(onValue) {
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ eachMessage: async ({ message }) => onValue(`${message.value}`) })
}

async function test() {
  const startedMs = performance.now()
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic, messages: [{ value: topic }] })
  await producer.disconnect()
  const value = await new Promise(consume)
  if (value !== topic) throw new Error(`Received ${value}`)
  await sleep(IDLE_MS)
  await consumer.disconnect()
  console.log(performance.now() - startedMs - IDLE_MS)
}

async function service() {
  process.on('disconnect', () => process.exit())
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    if (payload.memberAssignment[topic]?.length === 2) process.send('assigned')
  })
  await consume(() => {})
}

async function restart() {
  const start = async () => {
    const child = fork(script, ['service', address, topic])
    await once(child, 'message')
    return child
  }
  const first = await start()
  await sleep(IDLE_MS)
  const startedMs = performance.now()
  first.kill('SIGKILL')
  const second = await start()
  console.log(performance.now() - startedMs)
  second.kill('SIGKILL')
}

await { test, service, restart }[mode]()
