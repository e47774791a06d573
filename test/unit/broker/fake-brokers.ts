import type { OtherBrokers } from '../../../src/broker/cluster/other-brokers.ts'
import type { RequestClient } from '../../../src/client/node-client.ts'

/** Brokers with scripted responses. */
export class FakeBrokers<Request, Response> implements OtherBrokers {
  /** The requests and their target brokers. */
  readonly requests: (readonly [brokerId: number, request: Request])[] = []
  /** Returns the response, or throws to simulate a failure. */
  respond: (request: Request, brokerId: number) => Response | Promise<Response>

  constructor(respond: (request: Request, brokerId: number) => Response | Promise<Response>) {
    this.respond = respond
  }

  to(brokerId: number): RequestClient {
    const sendRequest = async (
      _request: unknown,
      _response: unknown,
      _version: number,
      body: unknown,
    ) => {
      this.requests.push([brokerId, body as Request])
      return this.respond(body as Request, brokerId)
    }
    return { send: sendRequest as RequestClient['send'] }
  }
}
