import { get, type IncomingMessage } from 'node:http'

export interface HttpText {
  readonly status: number
  readonly body: string
}

/** Sends a GET request on its own connection. Unlike `fetch`, it adds little to the run time of a command. */
export async function httpGet(
  url: string,
  headers: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<HttpText> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(url, { headers, signal, agent: false }, resolve).on('error', reject)
  })
  const chunks = await Array.fromAsync<Buffer>(response)
  return { status: response.statusCode!, body: Buffer.concat(chunks).toString() }
}
