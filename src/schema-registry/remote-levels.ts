import type { Config } from './model.js'
import { RegistryError } from './registry-error.js'
import { RegistryTransport } from './registry-transport.js'

/** Reads compatibility levels over a registry's HTTP API, with the same method as `SchemaRegistry`. */
export class RemoteLevels {
  readonly #transport: RegistryTransport
  #global: Promise<Config> | undefined

  /** @param url may include credentials: `http://user:password@host:8081` */
  constructor(url: string) {
    this.#transport = new RegistryTransport(url)
  }

  /** Returns the subject's own config, or else the global one. @throws RegistryError */
  async config(subject: string): Promise<Config> {
    try {
      const path = `/config/${encodeURIComponent(subject)}?defaultToGlobal=true`
      const own = await this.#transport.request<Config>('GET', path)
      if (own.compatibilityLevel !== undefined) return own
    } catch (error) {
      // Some registries ignore the parameter.
      if (!(error instanceof RegistryError && error.status === 404)) throw error
    }
    this.#global ??= this.#transport.request<Config>('GET', '/config')
    return this.#global
  }
}
