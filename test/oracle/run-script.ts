import { type Exchange, Session } from '../support/requests/session.js'
import { splitAddress } from '../support/wire-client.js'
import type { Script } from './script.js'

/** Holds a script's conversation with the broker at `host:port`, telling `heard` each answer. */
export async function runScript(
  script: Script,
  bootstrap: string,
  heard: (exchange: Exchange) => void = () => {},
): Promise<Exchange[]> {
  const [host, port] = splitAddress(bootstrap)
  const exchanges: Exchange[] = []
  const session = new Session(
    host,
    port,
    (exchange) => {
      exchanges.push(exchange)
      heard(exchange)
    },
    script.defaultUser,
  )
  try {
    await script.run(session)
  } catch (error) {
    throw new Error(`${script.name} broke off after "${session.last}"`, { cause: error })
  } finally {
    session.close()
  }
  return exchanges
}
