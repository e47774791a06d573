// Runs the cases of cases.ts from standard input and prints each result as JSON.
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { runAllCases } from './logins.mjs'

const { Consumer, Producer } = createRequire(`${process.cwd()}/test/compat/platformatic/client/`)(
  '@platformatic/kafka',
)

const contents = (path) => path && readFileSync(path)

const optionsOf = ({ bootstrap, tls, mechanism, username, password, token, timeoutMs }) => ({
  clientId: 'logins',
  bootstrapBrokers: [bootstrap],
  retries: 0,
  connectTimeout: timeoutMs,
  ...(tls && {
    tls: {
      ca: contents(tls.authority),
      cert: contents(tls.certificate),
      key: contents(tls.key),
    },
  }),
  ...(mechanism && {
    sasl: { mechanism, ...(token === undefined ? { username, password } : { token }) },
  }),
})

async function write(testCase) {
  const producer = new Producer(optionsOf(testCase))
  await producer.send({
    messages: [{ topic: testCase.topic, value: Buffer.from('@platformatic/kafka') }],
  })
  await producer.close()
  return 'written'
}

async function read(testCase) {
  const consumer = new Consumer({ ...optionsOf(testCase), groupId: testCase.group })
  const stream = await consumer.consume({ topics: [testCase.topic], mode: 'earliest' })
  for await (const _ of stream) break
  await consumer.close(true)
  return 'read'
}

/** The innermost errors: the client wraps them several times. */
function describe(error) {
  if (error.errors?.length > 0) return describe(error.errors[0])
  if (error.cause) return describe(error.cause)
  return `${error.apiId ?? error.code ?? error.name}: ${error.message}`
}

await runAllCases((testCase) => (testCase.group ? read : write)(testCase), describe)
