import { type Exchange, Session } from '../../support/requests/session.ts'
import { splitAddress } from '../../support/wire-client.ts'
import type { Script } from './script.ts'

/** Runs a script against the broker at `host:port`, and passes each exchange to `onExchange`. */
export async function runScript(
  script: Script,
  bootstrap: string,
  onExchange: (exchange: Exchange) => void = () => {},
): Promise<Exchange[]> {
  const [host, port] = splitAddress(bootstrap)
  const exchanges: Exchange[] = []
  const session = new Session(
    host,
    port,
    (exchange) => {
      exchanges.push(exchange)
      onExchange(exchange)
    },
    script.defaultUser,
  )
  try {
    await script.run(session)
  } catch (error) {
    throw new Error(`${script.name} failed after "${session.lastLabel}"`, { cause: error })
  } finally {
    session.close()
  }
  return exchanges
}
