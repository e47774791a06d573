import type { Users } from '../../options/security-options.ts'

/** The users from the test API or the CLI. Passwords are stored only in memory. */
export class InMemoryUsers implements Users {
  readonly #passwords = new Map<string, string>()
  private readonly first: Readonly<Record<string, string>>

  /** @throws TypeError if a name or password is empty */
  constructor(first: Readonly<Record<string, string>> = {}) {
    this.first = first
    this.reset()
  }

  /** Restores the initial users. */
  reset(): void {
    this.#passwords.clear()
    for (const [name, password] of Object.entries(this.first)) this.set(name, password)
  }

  set(name: string, password: string): void {
    if (typeof name !== 'string' || name === '')
      throw new TypeError('A user name must be a non-empty string')
    if (typeof password !== 'string' || password === '') {
      throw new TypeError(`The password of user ${name} must be a non-empty string`)
    }
    this.#passwords.set(name, password)
  }

  remove(name: string): void {
    this.#passwords.delete(name)
  }

  names(): readonly string[] {
    return [...this.#passwords.keys()]
  }

  passwordOf(name: string): string | undefined {
    return this.#passwords.get(name)
  }
}
