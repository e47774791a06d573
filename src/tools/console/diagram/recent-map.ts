/** A map in the order of last writes, which evicts its oldest entry when it is full. */
export class RecentMap<K, V> extends Map<K, V> {
  private readonly maxSize: number

  constructor(maxSize: number) {
    super()
    this.maxSize = maxSize
  }

  override set(key: K, value: V): this {
    this.delete(key)
    if (this.size === this.maxSize) this.delete(this.keys().next().value!)
    return super.set(key, value)
  }
}
