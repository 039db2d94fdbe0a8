# A site with three servers. See administration/compose-and-kubernetes.md in the manual.
#   kubectl create secret generic starling --from-literal=cluster-secret="$(openssl rand -hex 32)"
#   kubectl apply -f kubernetes.yaml
# Do not apply this over servers of 0.3.0: see "Leave 0.3.0 safely" in administration/upgrade.md.
apiVersion: v1
kind: Service
metadata:
  name: starling
spec:
  selector: {app.kubernetes.io/name: starling}
  ports:
    - {name: http, port: 7480, targetPort: http}
---
apiVersion: v1
kind: Service
metadata:
  name: starling-peers
spec:
  clusterIP: None
  # The servers become ready only after they have found each other.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: starling}
  ports:
    - {name: peer, port: 7440, targetPort: peer}
    - {name: client, port: 7460, targetPort: client}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: starling
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: starling}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: starling
spec:
  serviceName: starling-peers
  # STARLING_CLUSTER_SERVERS must name every replica.
  replicas: 3
  # No server becomes ready alone, so none may wait for another to start.
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  # The cluster's DNS may keep a pod's former address for 30 seconds. All servers must know the new one before the next pod stops.
  minReadySeconds: 35
  selector:
    matchLabels: {app.kubernetes.io/name: starling}
  template:
    metadata:
      labels: {app.kubernetes.io/name: starling}
    spec:
      automountServiceAccountToken: false
      # Their variables would begin with STARLING_, as settings do.
      enableServiceLinks: false
      # 125 s for the hook below, 60 s for uploads and downloads, and the rest for the stop itself.
      terminationGracePeriodSeconds: 220
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: starling}
      containers:
        - name: starling
          # Replace this with the image in your registry.
          image: localhost/starling
          imagePullPolicy: IfNotPresent
          command: [starling, serve, --data, /var/lib/starling/data, --open]
          env:
            - name: STARLING_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: STARLING_CLUSTER_SERVERS
              value: starling-0.starling-peers,starling-1.starling-peers,starling-2.starling-peers
            - {name: STARLING_CLUSTER_SECRET_FILE, value: /run/starling/cluster-secret}
            # The site's address and the network of your ingress, such as https://starling.example and 10.244.0.0/16.
            - {name: STARLING_PUBLIC_ADDRESS, value: ""}
            - {name: STARLING_TRUSTED_PROXIES, value: ""}
            - {name: STARLING_BACKUPS, value: /var/backups/starling}
            # Commands in the container find the cluster by these files, which the server writes.
            - {name: STARLING_CLIENT_FILE, value: /var/lib/starling/data/client.json}
            - {name: STARLING_OPERATOR_FILE, value: /var/lib/starling/data/plan.json}
          ports:
            - {name: peer, containerPort: 7440}
            - {name: client, containerPort: 7460}
            - {name: http, containerPort: 7480}
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 6
          # A ready server has its share of the data, and serves readers even while the cluster cannot commit.
          # Do not probe /writez: it fails at all servers at once, which would leave the service without endpoints.
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          lifecycle:
            # A hook cannot refuse the stop, but it can wait until the cluster can do without this server.
            # The service also needs a moment to stop sending requests here.
            preStop:
              exec:
                command: [sh, -c, "starling cluster may-stop --wait 120; sleep 5"]
          resources:
            requests: {cpu: 250m, memory: 1Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/starling}
            - {name: backups, mountPath: /var/backups/starling}
            - {name: secret, mountPath: /run/starling, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: secret
          secret: {secretName: starling}
        - name: tmp
          emptyDir: {}
  # Kubernetes refuses to change these in an existing StatefulSet. The manual says how to upgrade from 0.2.0, which had only the first.
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
    - metadata:
        name: backups
      spec:
        # If the data is on the nodes' own disks, add a storageClassName whose volumes outlive a node.
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
