const { startBroker } = require('samsa')

test("the library's objects belong to the test's realm", async () => {
  const broker = await startBroker()
  try {
    expect(broker.topics()).toBeInstanceOf(Array)
    await expect(startBroker({ profile: 'x' })).rejects.toBeInstanceOf(Error)
  } finally {
    await broker.close()
  }
}, 60_000)
