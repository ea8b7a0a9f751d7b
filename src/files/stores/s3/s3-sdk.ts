/**
 * The parts of AWS's library that Sheaf uses. They are exported by name, so that the build includes
 * only these and leaves out a hundred other requests of S3. The build also fixes the version of the
 * library, so that users never get a version that has dropped support for their Node.
 */

export {
  AbortMultipartUploadCommand,
  CompleteMultipartUploadCommand,
  CopyObjectCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  HeadObjectCommand,
  ListMultipartUploadsCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  S3Client,
  UploadPartCommand,
  UploadPartCopyCommand,
} from "@aws-sdk/client-s3";
export { defaultProvider } from "@aws-sdk/credential-provider-node";
export { getProfileName, loadSharedConfigFiles } from "@smithy/core/config";
