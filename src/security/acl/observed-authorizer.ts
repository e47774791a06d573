import type { AclOperation, Authorizer, Purpose, ResourceType, Subject } from '../authorizer.ts'

/** Receives each decision on a permission that a request needs. It runs for every partition of Produce and Fetch. */
export interface DecisionObserver {
  decided(
    subject: Subject,
    operation: AclOperation,
    type: ResourceType,
    resourceName: string,
    isAllowed: boolean,
  ): void
}

/** Reports the decisions of another authorizer, except the optional ones. */
export class ObservedAuthorizer implements Authorizer {
  readonly isEnabled: boolean
  private readonly inner: Authorizer
  private readonly observer: DecisionObserver

  constructor(inner: Authorizer, observer: DecisionObserver) {
    this.inner = inner
    this.observer = observer
    this.isEnabled = inner.isEnabled
  }

  isAllowed(
    subject: Subject,
    operation: AclOperation,
    type: ResourceType,
    resourceName: string,
    purpose: Purpose = 'required',
  ): boolean {
    const isAllowed = this.inner.isAllowed(subject, operation, type, resourceName, purpose)
    const isCovered = purpose === 'covered'
    if (purpose === 'required' || isCovered)
      this.observer.decided(subject, operation, type, resourceName, isAllowed || isCovered)
    return isAllowed
  }

  authorizeByResourceType(subject: Subject, operation: AclOperation, type: ResourceType): boolean {
    return this.inner.authorizeByResourceType(subject, operation, type)
  }
}
