import { SaslAuthenticateRequest } from '../../../src/protocol/schema/sasl-authenticate.ts'
import { SaslHandshakeRequest } from '../../../src/protocol/schema/sasl-handshake.ts'
import { Connection } from './connection.ts'

const CONCURRENCY = 20

/**
 * Opens and authenticates connections with SASL/PLAIN, and returns the elapsed seconds.
 *
 * @param user `name:password`
 */
export async function logins(port: number, user: string, count: number): Promise<number> {
  const authBytes = Buffer.from(`\0${user.replace(':', '\0')}`)
  const connections: Connection[] = []
  let left = count
  const work = async () => {
    while (left-- > 0) {
      const connection = await Connection.open(port)
      await connection.call(SaslHandshakeRequest, 1, { mechanism: 'PLAIN' })
      const { errorCode } = await connection.call(SaslAuthenticateRequest, 2, { authBytes })
      if (errorCode !== 0)
        throw new Error(`SASL authentication failed with error code ${errorCode}`)
      connections.push(connection)
    }
  }
  const startedMs = performance.now()
  await Promise.all(Array.from({ length: CONCURRENCY }, work))
  const seconds = (performance.now() - startedMs) / 1000
  for (const connection of connections) connection.close()
  return seconds
}
