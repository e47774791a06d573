// A test whose fault never fires. FORM selects its clean-up, and FAILS gives it an error of its own.
const { setTimeout: sleep } = require('node:timers/promises')
const { startBroker } = require('samsa')

function body(broker) {
  broker.faults.drop('Produce', { topic: 'odrers' })
  // A runner prints the source of this line, which must not match the message.
  if (process.env.FAILS) throw new Error(['the', 'real', 'cause'].join(' '))
}

module.exports = (test, afterEach) => {
  let open
  afterEach(() => open?.close())
  const forms = {
    async using() {
      await using _slow = { [Symbol.asyncDispose]: () => sleep(20) }
      await using broker = await startBroker()
      body(broker)
    },
    async 'using a scope'() {
      await using broker = await startBroker()
      await using _scope = await broker.beginTest()
      body(broker)
    },
    async finally() {
      const broker = await startBroker()
      try {
        body(broker)
      } finally {
        await broker.close()
      }
    },
    async afterEach() {
      open = await startBroker()
      body(open)
    },
  }
  test(process.env.FORM, forms[process.env.FORM])
}
