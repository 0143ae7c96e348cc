/** The routes of a transfer as typed calls, whether they go to a service or to a store that the command has opened. */
import type { ExportRequest } from "../../actors/transfer/export.ts";
import type { ImportRequest } from "../../actors/transfer/import.ts";
import type { TransferStatus } from "../../actors/transfer/status.ts";
import type { Page } from "../../lib/store/transfer/page.ts";

/** @param path below `/v1/store` @param body absent: the request is a GET */
export type Transport = (path: string, body?: unknown) => Promise<unknown>;

export class TransferClient {
  /** @param shown names it for people */
  constructor(readonly shown: string, readonly transport: Transport) {}

  status(): Promise<TransferStatus> {
    return this.#step("");
  }

  freeze(): Promise<TransferStatus> {
    return this.#step("/freeze", {});
  }

  thaw(): Promise<TransferStatus> {
    return this.#step("/thaw", {});
  }

  exportPage(request: ExportRequest): Promise<Page> {
    return this.transport("/export", request) as Promise<Page>;
  }

  finishExport(): Promise<TransferStatus> {
    return this.#step("/export/finish", {});
  }

  prepareImport(request: ImportRequest): Promise<TransferStatus> {
    return this.#step("/import", request);
  }

  async importPage(id: string, page: Page): Promise<void> {
    await this.transport("/import/pages", { transfer_id: id, page });
  }

  finishImport(id: string): Promise<TransferStatus> {
    return this.#step("/import/finish", { transfer_id: id });
  }

  discardImport(): Promise<TransferStatus> {
    return this.#step("/import/discard", {});
  }

  #step(path: string, body?: unknown): Promise<TransferStatus> {
    return this.transport(path, body) as Promise<TransferStatus>;
  }
}
