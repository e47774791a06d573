import { BoundSocket } from 'node:net'

const MAX_ATTEMPTS = 20

/** Linux lets a server listen on a port that is only bound, but never selects that port as a free one. */
const CAN_LISTEN_BESIDE = process.platform === 'linux'

/** A free loopback port that is known without waiting, and that servers of this process use one after another. */
export class ReservedPort {
  readonly port: number
  #sockets: readonly BoundSocket[] = []

  constructor() {
    for (let attempt = 1; this.#sockets.length === 0; attempt++) {
      this.#bind(0)
      if (attempt === MAX_ATTEMPTS) throw new Error('Cannot reserve a free port on 127.0.0.1')
    }
    this.port = this.#sockets[0]!.address().port
  }

  /** Lets a server listen on the port. */
  lend(): void {
    if (!CAN_LISTEN_BESIDE) this.release()
  }

  /** Reserves the port again after its server has closed. */
  reclaim(): void {
    if (this.#sockets.length === 0) this.#bind(this.port)
  }

  release(): void {
    for (const socket of this.#sockets) socket.close()
    this.#sockets = []
  }

  /** Binds both loopback addresses, or neither if the port is in use on one. */
  #bind(port: number): void {
    try {
      const ipv4 = new BoundSocket({ host: '127.0.0.1', port })
      this.#sockets = [ipv4]
      this.#sockets = [ipv4, new BoundSocket({ host: '::1', port: ipv4.address().port })]
    } catch (error) {
      // After any other error, the machine has no IPv6, and a server listens only on 127.0.0.1.
      if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') this.release()
    }
  }
}
