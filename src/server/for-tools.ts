/** The standard gRPC health and reflection services, which probes and tools such as `grpcurl` expect. */
import type { Server, ServerDuplexStream, ServiceDefinition, UntypedServiceImplementation } from '@grpc/grpc-js';
import type { PackageDefinition } from '@grpc/proto-loader';
import { ReflectionService } from '@grpc/reflection';
import { HealthImplementation } from 'grpc-health-check';
import descriptors from 'protobufjs/ext/descriptor/index.js';

type Services = Pick<Server, 'addService'>;

/** Updates the health service. The empty service name stands for the whole node. */
export interface Health {
  says(service: string, serves: boolean): void;
  /** Marks all services as not serving. */
  end(): void;
}

/** Adds `grpc.health.v1` and server reflection. @param described the definitions of all services */
export function addForTools(server: Services, described: PackageDefinition): Health {
  const services = ['', ...Object.entries(described).flatMap(([name, { format }]) => format === undefined ? [name] : [])];
  const serving = new Map(services.map((name) => [name, true]));
  const health = new HealthImplementation(Object.fromEntries(services.map((name) => [name, 'SERVING'])));
  health.addToServer(server);
  const says: Health['says'] = (name, serves) => {
    if (serving.get(name) === serves) return;
    serving.set(name, serves);
    health.setStatus(name, serves ? 'SERVING' : 'NOT_SERVING');
  };
  const readable = Object.entries(described).map(([name, one]) => [name, 'fileDescriptorProtos' in one ? { ...one, fileDescriptorProtos: (one.fileDescriptorProtos as Buffer[]).map(withMapEntryNames) } : one]);
  new ReflectionService(Object.fromEntries(readable) as PackageDefinition).addToServer(withStandardNames(server, described));
  return { says, end: () => { for (const name of services) says(name, false); } };
}

/** The part of a `FileDescriptorProto` that describes maps. A map is a repeated field of a nested entry type. */
interface DescribedFile {
  readonly messageType: readonly {
    readonly field: readonly { typeName?: string }[];
    readonly nestedType: readonly { name: string; readonly options?: { readonly mapEntry?: boolean } }[];
  }[];
}

/** Renames the entry type of each map to `NameEntry`. The library omits that suffix, and tools reject such a file. */
function withMapEntryNames(file: Buffer): Buffer {
  const read = descriptors.FileDescriptorProto.decode(file) as unknown as DescribedFile;
  for (const { field, nestedType } of read.messageType) {
    for (const entry of nestedType.filter(({ options }) => options?.mapEntry === true)) {
      const name = `${entry.name.replace(/_(\w)/g, (_all, letter: string) => letter.toUpperCase())}Entry`;
      for (const one of field) if (one.typeName === entry.name) one.typeName = name;
      entry.name = name;
    }
  }
  return Buffer.from(descriptors.FileDescriptorProto.encode(read).finish());
}

/** The fields of reflection's requests and responses that carry service names. */
interface ReflectionRequest { readonly fileContainingSymbol?: string }
interface ReflectionResponse { readonly listServicesResponse?: { readonly service: readonly { readonly name: string }[] } }

/**
 * Wraps the reflection service to translate the names of services without a package, such as the admin service. The
 * library gives these a leading dot, which tools neither send nor expect.
 */
function withStandardNames(server: Services, described: PackageDefinition): Services {
  const toLibrary = (request: ReflectionRequest): ReflectionRequest => {
    const { fileContainingSymbol: symbol = '' } = request;
    return Object.hasOwn(described, symbol.split('.')[0] ?? '') ? { ...request, fileContainingSymbol: `.${symbol}` } : request;
  };
  const toStandard = ({ listServicesResponse: list, ...reply }: ReflectionResponse): ReflectionResponse =>
    list === undefined ? reply : { ...reply, listServicesResponse: { service: list.service.map(({ name }) => ({ name: name.replace(/^\./, '') })) } };
  const naming = (stream: ServerDuplexStream<ReflectionRequest, ReflectionResponse>): object => ({
    on: (event: string, listener: (message?: ReflectionRequest) => void) => stream.on(event, (message?: ReflectionRequest) => listener(message && toLibrary(message))),
    write: (reply: ReflectionResponse) => stream.write(toStandard(reply)),
    end: () => stream.end(),
  });
  return {
    addService: (definition: ServiceDefinition, { ServerReflectionInfo: answer }: UntypedServiceImplementation) =>
      server.addService(definition, { ServerReflectionInfo: (stream: ServerDuplexStream<ReflectionRequest, ReflectionResponse>) => (answer as (stream: object) => void)(naming(stream)) }),
  };
}
