// A reporter for node:test that prints the format of Jest's --json.
// biome-ignore lint/style/noDefaultExport: node:test requires it.
export default async function* report(events) {
  const assertionResults = []
  for await (const { type, data } of events) {
    if (type === 'test:stderr') process.stderr.write(data.message)
    if (type === 'test:diagnostic' && data.message.startsWith('samsa')) {
      assertionResults.at(-1).failureMessages.push(data.message)
    }
    if (type !== 'test:pass' && type !== 'test:fail') continue
    const { error, duration_ms: duration } = data.details
    const failureMessages = error === undefined ? [] : [error.cause?.stack ?? error.message]
    const status = error === undefined ? 'passed' : 'failed'
    if (data.details.type === 'test') {
      assertionResults.push({ title: data.name, status, failureMessages, duration })
    }
  }
  yield JSON.stringify({ testResults: [{ assertionResults }] })
}
