// The beginning of nearly every test. `npm run chunks` records the modules that it needs.
const { startBroker } = require('samsa')

async function main() {
  const broker = await startBroker()
  await broker.createTopic('orders')
  await broker.topic('orders').produce({ value: 'a' })
  await broker.close()
}

void main()
