import type { RegistryOptions, SchemaRegistry } from './registry.ts'

/** Loads the schema registry on first use, since many brokers never need it. */
export class LazyRegistry {
  #registry: Promise<SchemaRegistry> | undefined
  private readonly options: RegistryOptions

  constructor(options: RegistryOptions) {
    this.options = options
  }

  get(): Promise<SchemaRegistry> {
    this.#registry ??= import('./registry.ts').then(
      ({ SchemaRegistry }) => new SchemaRegistry(this.options),
    )
    return this.#registry
  }

  /** Releases the registry. The next `get` creates a new one. */
  async close(): Promise<void> {
    const registry = this.#registry
    this.#registry = undefined
    await (await registry)?.close()
  }
}
