/** A pre-encoded request whose member epoch is patched in place. */
export class RepeatedRequest {
  readonly #frame: Buffer
  readonly #epochAt: number

  /** @param encode encodes the request with the given int32 epoch */
  constructor(encode: (epoch: number) => Buffer) {
    const other = encode(-1)
    this.#frame = encode(0)
    this.#epochAt = this.#frame.findIndex((byte, at) => byte !== other[at])
  }

  /** The returned buffer is valid until the next call. */
  at(epoch: number): Buffer {
    this.#frame.writeInt32BE(epoch, this.#epochAt)
    return this.#frame
  }
}
