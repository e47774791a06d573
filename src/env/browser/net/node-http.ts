import type { HttpHandler } from '../../net/http.ts'
import type * as Node from '../../net/node-http.ts'
import { systemNetwork } from './node-network.ts'

const servers = new Map<number, () => Promise<HttpHandler>>()

/** HTTP servers without sockets. A client calls the handler that {@link handlerAt} returns. */
export const systemHttp: typeof Node.systemHttp = {
  async listen({ port, tls }, createHandler) {
    // Reserves the port number.
    const { address, close } = await systemNetwork.listen(
      '',
      port,
      (socket) => socket.destroy(),
      tls,
    )
    let handler: Promise<HttpHandler> | undefined
    servers.set(address.port, () => (handler ??= createHandler()))
    return {
      address,
      close: () => {
        servers.delete(address.port)
        return close()
      },
    }
  },
}

export async function handlerAt(port: number): Promise<HttpHandler> {
  const server = servers.get(port)
  if (server === undefined) throw new Error(`No HTTP server listens on port ${port}`)
  return server()
}
